package io.quorate.tools.utl.migrate;

import io.quorate.base.EtcdError;
import io.quorate.base.GoText;
import io.quorate.client.Auth;
import io.quorate.client.ClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What the API shows of the users and roles of a cluster. It shows no passwords; but a new password
 * increases the auth revision, like every other change.
 *
 * @param status whether authentication is enabled, and the auth revision
 * @param users the roles of each user
 * @param roles the permissions of each role
 */
record Accounts(
    Auth.Status status, Map<String, Set<String>> users, Map<String, Set<Auth.Permission>> roles) {
  /** It permits everything, and versions of etcd differ in what they list for it. */
  private static final String ROOT = "root";

  /** The most differences that are named. */
  private static final int NAMED_MAX = 5;

  /** How often a read begins again because users or roles have changed meanwhile. */
  private static final int ATTEMPTS_MAX = 10;

  private static final Set<EtcdError> DELETED =
      Set.of(EtcdError.USER_NOT_FOUND, EtcdError.ROLE_NOT_FOUND);

  /** Reads the state at one auth revision. Blocks. */
  static Accounts of(Auth auth) {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      try {
        Accounts read = read(auth);
        if (read.status().equals(Calls.result(auth.status()))) {
          return read;
        }
      } catch (ClientException.Refused e) {
        if (e.error().filter(DELETED::contains).isEmpty()) {
          throw e;
        }
      }
    }
    throw ClusterCopy.failed("users and roles cannot be compared, since they keep changing");
  }

  private static Accounts read(Auth auth) {
    return new Accounts(
        Calls.result(auth.status()),
        Calls.each(Calls.result(auth.users()), user -> auth.rolesOf(user).thenApply(Set::copyOf)),
        Calls.each(
            Calls.result(auth.roles()),
            role ->
                auth.permissions(role)
                    .thenApply(all -> role.equals(ROOT) ? Set.of() : Set.copyOf(all))));
  }

  /** How {@code copy} differs from these accounts of the source, in one line. */
  Optional<String> differenceOf(Accounts copy) {
    List<String> found = new ArrayList<>();
    if (status.isEnabled() != copy.status.isEnabled()) {
      found.add(
          "authentication is enabled only in the " + (status.isEnabled() ? "source" : "copy"));
    }
    compare("user", "roles", users, copy.users, found);
    compare("role", "permissions", roles, copy.roles, found);
    if (found.isEmpty() && status.revision() != copy.status.revision()) {
      found.add(
          "the auth revision is %d in the source and %d in the copy, so passwords may differ"
              .formatted(status.revision(), copy.status.revision()));
    }
    if (found.size() > NAMED_MAX) {
      int more = found.size() - NAMED_MAX;
      found.subList(NAMED_MAX, found.size()).clear();
      found.add("and " + more + " more");
    }
    return found.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", found));
  }

  private static void compare(
      String kind, String content, Map<String, ?> source, Map<String, ?> copy, List<String> found) {
    SortedSet<String> names = new TreeSet<>(source.keySet());
    names.addAll(copy.keySet());
    for (String name : names) {
      String subject = kind + " " + GoText.quote(name);
      if (!source.containsKey(name) || !copy.containsKey(name)) {
        found.add(subject + " is only in the " + (copy.containsKey(name) ? "copy" : "source"));
      } else if (!source.get(name).equals(copy.get(name))) {
        found.add(subject + " has different " + content + " in the copy");
      }
    }
  }
}
