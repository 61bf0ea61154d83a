[ -n "$saved" ] && diff <(echo "$saved") <(revision) &&
  helm uninstall $release --keep-history
