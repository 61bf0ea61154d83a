package io.quorate.server.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The flags, the heap and the locale that the launcher gives to Java. */
class LauncherSettingsTest extends LauncherTree {
  @Test
  void heapAndFurtherFlagsCanBeSet() throws Exception {
    makeJar();
    Map<String, String> env =
        Map.of(
            "QUORATE_JAVA", jdk("jdk", "25.0.3").toString(),
            "QUORATE_HEAP", "1g",
            "QUORATE_GC", "SerialGC",
            "QUORATE_JAVA_OPTS", "-Da=b -Dc=d");
    assertThat(run(env, launcher.toString(), "serve").out().lines())
        .contains("-Xmx1g", "-XX:+UseSerialGC", "-Da=b", "-Dc=d");
    assertThat(
            run(Map.of("QUORATE_JAVA", temp + "/jdk"), launcher.toString(), "serve")
                .out()
                .lines()
                .filter(line -> line.matches("-Xmx[0-9]+m")))
        .hasSize(1);
  }

  @Test
  void flagsApplyToTheirCommandsAndVersions() throws Exception {
    makeJar();
    Files.writeString(
        home.resolve("conf/jvm.options"),
        """
        [serve ctl]
          # -Dcomment
        -Dboth=a b *
        25:-Dsince=25
        26:-Dsince=26

        [utl]
        -Dutl
        [serve]
        -XX:+UseZGC
        -Xmx2g\
        """);
    Map<String, String> env = Map.of("QUORATE_JAVA", jdk("jdk", "25.0.3").toString());
    String conf = "-Dquorate.conf=" + home.toRealPath() + "/conf";
    assertThat(flags(env, "serve"))
        .filteredOn(flag ->
            !flag.matches("-XX:(Tier|.UnlockDiagnostic|.*Compile|.*HugePages|ParallelGC).*"))
        .containsExactly("-Dboth=a b *", "-Dsince=25", "-Xmx2g", "-XX:+UseZGC", conf);
    assertThat(flags(env, "utl")).containsExactly("-Dutl", conf, "-cp");
    Map<String, String> overriding =
        Map.of("QUORATE_JAVA", temp + "/jdk", "QUORATE_HEAP", "256m", "QUORATE_GC", "G1GC");
    assertThat(flags(overriding, "serve"))
        .filteredOn(flag ->
            !flag.matches("-XX:(Tier|.UnlockDiagnostic|.*Compile|.*HugePages|ParallelGC).*"))
        .containsExactly("-Dboth=a b *", "-Dsince=25", "-Xmx256m", "-XX:+UseG1GC", conf);
  }

  @ParameterizedTest
  @CsvSource({"512m, 6, 10", "2g, 1, 2", "64G, 1, 1"})
  void aLargerMaximumDoesNotMakeG1GrowSooner(String heap, int ratio, int percent) throws Exception {
    makeJar();
    Map<String, String> env =
        Map.of("QUORATE_JAVA", jdk("jdk", "25.0.3").toString(), "QUORATE_HEAP", heap);
    assertThat(flags(env, "serve"))
        .filteredOn(flag -> !flag.matches("-XX:(Tier|.UnlockDiagnostic).*"))
        .startsWith(
            "-XX:+UnlockExperimentalVMOptions",
            "-XX:GCTimeRatio=" + ratio,
            "-XX:G1ExpandByPercentOfAvailable=" + percent);
  }

  private List<String> flags(Map<String, String> env, String command) throws Exception {
    Run run = run(env, launcher.toString(), command);
    assertThat(run.err()).isEmpty();
    return run.out().lines().filter(line -> line.startsWith("-")).toList();
  }

  @Test
  void otherConfigurationDirectoryNeedNotHaveFlags() throws Exception {
    makeJar();
    Path conf = temp.resolve("other conf");
    Map<String, String> env =
        Map.of("QUORATE_JAVA", jdk("jdk", "25.0.3").toString(), "QUORATE_CONF", conf.toString());
    assertThat(run(env, launcher.toString(), "serve"))
        .isEqualTo(
            new Run(1, "", "quorate: the configuration directory " + conf + " is missing\n"));
    Files.createDirectory(conf);
    assertThat(flags(env, "serve")).contains("-Dquorate.conf=" + conf, "-XX:+UseG1GC");
    Files.writeString(conf.resolve("jvm.options"), "[serve]\n-Dother\n");
    assertThat(flags(env, "serve")).contains("-Dother").doesNotContain("-XX:+UseG1GC");
  }

  @ParameterizedTest
  @CsvSource({"'', -Xmx1g", "[serve], Xmx1g", "[serve], [ctl", "[ctl], 1:-Da"})
  void wrongLineIsReported(String section, String line) throws Exception {
    makeJar();
    Path file = home.toRealPath().resolve("conf/jvm.options");
    Files.writeString(file, section + "\n" + line + "\n");
    Map<String, String> env = Map.of("QUORATE_JAVA", jdk("jdk", "25.0.3").toString());
    String why = "\" is not a flag in a section such as [serve]\n";
    assertThat(run(env, launcher.toString(), "serve"))
        .isEqualTo(new Run(1, "", "quorate: " + file + ": \"" + line + why));
  }

  @ParameterizedTest
  @CsvSource({"26, InitiatingHeapOccupancyPercent", "27, G1IHOP"})
  void markingThresholdHasTheNameThatItsJavaKnows(String version, String name) throws Exception {
    makeJar();
    assertThat(flags(Map.of("QUORATE_JAVA", jdk("jdk", version).toString()), "serve"))
        .filteredOn(flag -> flag.matches(".*(IHOP|HeapOccupancy).*"))
        .containsExactly("-XX:" + name + "=75");
  }

  @Test
  void initialHeapIsAtMostTheMaximumHeap() throws Exception {
    makeJar();
    String java = jdk("jdk", "25.0.3").toString();
    String initial = "-XX:InitialHeapSize=64m";
    Map<String, String> starts =
        Map.of(
            "8M",
            "-Xms8M",
            "48m",
            "-Xms48m",
            "9000k",
            "-Xms9000k",
            "64m",
            initial,
            "100m",
            initial,
            "1g",
            initial);
    for (Map.Entry<String, String> start : starts.entrySet()) {
      Map<String, String> env = Map.of("QUORATE_JAVA", java, "QUORATE_HEAP", start.getKey());
      assertThat(run(env, launcher.toString(), "serve").out().lines())
          .contains(start.getValue(), "-Xmx" + start.getKey());
    }
  }

  @ParameterizedTest
  @CsvSource({"LANG, C", "LC_ALL, POSIX", "LC_CTYPE, de_DE.ISO-8859-1"})
  void javaRunsInALocaleOfUtf8(String variable, String locale) throws Exception {
    makeJar();
    Map<String, String> env =
        Map.of("QUORATE_JAVA", jdk("jdk", "25.0.3").toString(), variable, locale);
    for (String verb : List.of("serve", "ctl", "utl")) {
      assertThat(run(env, launcher.toString(), verb).out().lines()).contains("LC_ALL=C.UTF-8");
    }
    assertThat(run(env, launcher.toString(), "ctl").out().lines())
        .contains("-Dquorate.locale=" + env.getOrDefault("LC_ALL", ""));
  }

  @Test
  void utf8LocaleOfTheUserStaysOnlyWhereTheSystemHasNoOther() throws Exception {
    makeJar();
    Files.writeString(launcher, Files.readString(launcher).replace("/usr/lib/locale", "locales"));
    Map<String, String> env =
        Map.of("QUORATE_JAVA", jdk("jdk", "25.0.3").toString(), "LANG", "xx_XX.UTF-8");
    assertThat(run(env, launcher.toString(), "utl").out().lines()).contains("LC_ALL=");
    Files.createDirectories(temp.resolve("locales/C.utf8"));
    assertThat(run(env, launcher.toString(), "utl").out().lines()).contains("LC_ALL=C.UTF-8");
  }

  @ParameterizedTest
  @CsvSource({"1Gi, 1G", "512MiB, 512M", "2gb, 2g", "536870912, 536870912"})
  void heapTakesTheUnitsOfKubernetes(String given, String flag) throws Exception {
    makeJar();
    Map<String, String> env =
        Map.of("QUORATE_JAVA", jdk("jdk", "25.0.3").toString(), "QUORATE_HEAP", given);
    for (String verb : List.of("serve", "ctl", "utl")) {
      assertThat(run(env, launcher.toString(), verb).out().lines()).contains("-Xmx" + flag);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.5g", "512", "g", "1 g", "1x", "-1g", "*"})
  void wrongHeapIsOneLineThatNamesTheVariable(String given) throws Exception {
    makeJar();
    Map<String, String> env =
        Map.of("QUORATE_JAVA", jdk("jdk", "25.0.3").toString(), "QUORATE_HEAP", given);
    String why = ", but must be a whole number with a unit, such as 512m or 2Gi\n";
    assertThat(run(env, launcher.toString(), "serve"))
        .isEqualTo(new Run(1, "", "quorate: QUORATE_HEAP is " + given + why));
  }

  @ParameterizedTest
  @CsvSource({
    "0::/a.slice/q.service, a.slice/q.service/memory.max",
    "0::/a.slice/q.service, a.slice/memory.max",
    "0::/, memory.max",
    "0::/a.slice/q.service, a.slice/q.service/memory.high",
    "0::/a.slice/q.service, a.slice/memory.high",
    "'4:cpu,memory:/a.slice/q.service', memory/a.slice/q.service/memory.limit_in_bytes",
    "4:memory:/docker/unseen, memory/memory.limit_in_bytes"
  })
  void heapFitsTheLimitOfItsOwnCgroup(String membership, String file) throws Exception {
    assertThat(flagsIn(membership, Map.of(file, (400 << 20) + "\n"))).contains("-Xmx100m");
  }

  @ParameterizedTest
  @CsvSource({"10000, true", "25000, false", "max, false", "-1, false"})
  void compilersFitTheCpuLimitOfItsCgroup(String quota, boolean isC1Only) throws Exception {
    Map<String, String> second = Map.of("a.slice/cpu.max", quota + " 100000\n");
    Map<String, String> first =
        Map.of("cpu/cpu.cfs_quota_us", quota + "\n", "cpu/cpu.cfs_period_us", "100000\n");
    String flag = "-XX:TieredStopAtLevel=1";
    assertThat(flagsIn("0::/a.slice/q.service", second).contains(flag)).isEqualTo(isC1Only);
    assertThat(flagsIn("3:cpu,cpuacct:/pod", first).contains(flag)).isEqualTo(isC1Only);
  }

  @ParameterizedTest
  @CsvSource({"50000, 17, true", "100000, 14, false", "max, 14, false"})
  void belowOneCoreOnlyVeryHotMethodsReachC2(String quota, int callsLog, boolean raisesThresholds)
      throws Exception {
    String flag = "-XX:Tier2InvokeNotifyFreqLog=";
    List<String> flags =
        flagsIn("0::/a.slice/q.service", Map.of("a.slice/cpu.max", quota + " 100000\n"));
    assertThat(flags).filteredOn(each -> each.startsWith(flag)).last().isEqualTo(flag + callsLog);
    assertThat(flags.contains("-XX:Tier4InvocationThreshold=50000")).isEqualTo(raisesThresholds);
  }

  @ParameterizedTest
  @ValueSource(strings = {"50000", "max"})
  void thresholdsInTheOptionsFileWin(String quota) throws Exception {
    String flag = "-XX:Tier2InvokeNotifyFreqLog=";
    Files.writeString(home.resolve("conf/jvm.options"), "[serve]\n" + flag + "7\n");
    assertThat(flagsIn("0::/a.slice/q.service", Map.of("a.slice/cpu.max", quota + " 100000\n")))
        .filteredOn(each -> each.startsWith(flag))
        .last()
        .isEqualTo(flag + 7);
  }

  @ParameterizedTest
  @CsvSource({
    "[madvise], 1g, '', +",
    "[never], 1g, '', ''",
    "[madvise], 64m, '', ''",
    "[madvise], 64m, +, +",
    "[madvise], 1g, -, +-"
  })
  void hugePagesFollowTheMachineUnlessTheOptionsFileDecides(
      String kernel, String heap, String given, String signs) throws Exception {
    String flag = "UseTransparentHugePages";
    offerHugePages(kernel, 2);
    assertThat(flagsWith("-Xmx" + heap, given.isEmpty() ? "" : "-XX:" + given + flag))
        .filteredOn(each -> each.endsWith(flag))
        .isEqualTo(signs.chars().mapToObj(sign -> "-XX:" + (char) sign + flag).toList());
  }

  @Test
  void hugePagesThatWouldEnlargeTheHeapStayOff() throws Exception {
    offerHugePages("[madvise]", 512);
    assertThat(flagsWith("-Xmx128m")).contains("-Xmx128m").noneMatch(it -> it.contains("Huge"));
  }

  private void offerHugePages(String mode, int mebibytes) throws Exception {
    Files.writeString(
        launcher, Files.readString(launcher).replace("/sys/kernel/mm/transparent_hugepage", "."));
    Files.writeString(temp.resolve("enabled"), "always " + mode + "\n");
    Files.writeString(temp.resolve("hpage_pmd_size"), (mebibytes << 20) + "\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"chaos", "bench"})
  void toolsThatStartMembersGetThePathOfTheLauncher(String verb) throws Exception {
    makeJar();
    assertThat(flags(Map.of("QUORATE_JAVA", jdk("jdk", "25.0.3").toString()), verb))
        .contains("-Dquorate.launcher=" + launcher.toRealPath());
  }

  @Test
  void heapSizeInTheOptionsFileWins() throws Exception {
    assertThat(flagsWith("-XX:MaxHeapSize=3g")).contains("-Xmx3g");
    assertThat(flagsWith("-XX:MaxRAMPercentage=40"))
        .contains("-XX:MaxRAMPercentage=40")
        .noneMatch(flag -> flag.startsWith("-Xmx"));
  }

  private List<String> flagsWith(String... options) throws Exception {
    makeJar();
    Files.writeString(home.resolve("conf/jvm.options"), "[serve]\n" + String.join("\n", options));
    return flags(Map.of("QUORATE_JAVA", jdk("jdk", "25.0.3").toString()), "serve");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-Xlog:gc",
        "-Djava.security.manager=allow",
        "-XX:+AggressiveHeap",
        "-XX:+AutoCreateSharedArchive -XX:SharedArchiveFile=a.jsa",
        "-XX:+FlagOfALaterJava",
        "-XX:CompileCommand=\"print A b\"",
        "'-Xlog:gc:stdout:a b'"
      })
  void flagsForOtherProgramsDoNotReachJava(String foreign) throws Exception {
    makeJar();
    Path jdk = jdk("jdk", "25.0.3");
    script(jdk.resolve("bin/java"), "#!/bin/sh\necho \"$JAVA_TOOL_OPTIONS\"\n");
    String agent = "-javaagent:a.jar -Da=\"it's -Xb\" ";
    String limit = "-XX:ActiveProcessorCount=2";
    Map<String, String> env =
        Map.of("QUORATE_JAVA", jdk.toString(), "JAVA_TOOL_OPTIONS", agent + foreign + " " + limit);
    assertThat(run(env, launcher.toString(), "utl").out()).isEqualTo(agent + limit + "\n");
  }

  @Test
  void foreignFlagsThatJavaAcceptsStay() throws Exception {
    makeJar();
    Path jdk = jdk("jdk", "25.0.3");
    script(
        jdk.resolve("bin/java"),
        """
        #!/bin/sh
        case $JAVA_TOOL_OPTIONS in *Refused*) exit 1 ;; esac
        case $* in *-version) ;; *) echo "$JAVA_TOOL_OPTIONS" ;; esac
        """);
    String kept = "-XX:+AlwaysPreTouch -Xlog:gc:file=gc.log";
    Map<String, String> env =
        Map.of("QUORATE_JAVA", jdk.toString(), "JAVA_TOOL_OPTIONS", "-XX:+Refused " + kept);
    assertThat(run(env, launcher.toString(), "utl").out()).isEqualTo(kept + "\n");
  }

  /** The flags of a member with this line in its /proc/self/cgroup, and these files of cgroups. */
  private List<String> flagsIn(String membership, Map<String, String> files) throws Exception {
    makeJar();
    // A copy of the launcher that reads the files of the test.
    Files.writeString(
        launcher,
        Files.readString(launcher)
            .replace("/proc/self/cgroup", "membership")
            .replace("/sys/fs/cgroup", "cgroup"));
    Files.writeString(temp.resolve("membership"), "5:pids:/other\n" + membership + "\n");
    script(temp.resolve("cgroup/a.slice/q.service/memory.max"), "max\n");
    script(temp.resolve("cgroup/a.slice/other.service/memory.max"), (300 << 20) + "\n");
    for (Map.Entry<String, String> file : files.entrySet()) {
      script(temp.resolve("cgroup").resolve(file.getKey()), file.getValue());
    }
    Map<String, String> env = Map.of("QUORATE_JAVA", jdk("jdk", "25.0.3").toString());
    return run(env, launcher.toString(), "serve").out().lines().toList();
  }

  @ParameterizedTest
  @CsvSource({
    "64, 128m, '', CICompilerCount=3 ParallelGCThreads=4",
    "192, 8g, '', CICompilerCount=12 ParallelGCThreads=43",
    "64, 2g, '', ''",
    "4, 128m, '', ''",
    "64, 128m, -XX:ConcGCThreads=9, CICompilerCount=3",
    "64, 128m, -XX:ParallelGCThreads=9 -XX:CICompilerCount=9, ''"
  })
  void threadsOfTheJvmFitTheHeapUnlessTheyAreSet(
      int processors, String heap, String own, String expected) throws Exception {
    makeJar();
    Map<String, String> env =
        Map.of(
            "QUORATE_JAVA",
            jdk("jdk", "25.0.3").toString(),
            "QUORATE_HEAP",
            heap,
            "JAVA_TOOL_OPTIONS",
            "-XX:ActiveProcessorCount=" + processors + " " + own);
    List<String> threads =
        flags(env, "serve").stream()
            .filter(flag -> flag.matches(".*(GCThreads|CompilerCount).*"))
            .toList();
    assertThat(String.join(" ", threads).replace("-XX:", "")).isEqualTo(expected);
  }
}
