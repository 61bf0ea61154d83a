<?xml version="1.0" encoding="UTF-8"?>
<!-- What accompanies the classes in the artifacts and packages. pom.xml calls these targets. -->
<project name="artifacts">
  <property name="classes" location="${project.build.outputDirectory}"/>
  <property name="client" location="${project.build.directory}/client"/>
  <property name="test.folder" location="${project.build.directory}/test"/>

  <patternset id="client.sources"
              includes="io/quorate/base/** io/quorate/client/** io/quorate/net/dns/** io/quorate/net/x509/**"/>

  <!-- The packages that programs use, and the types of base in their signatures. -->
  <patternset id="client.api"
              includes="io/quorate/client/** io/quorate/base/Bytes.java io/quorate/base/EtcdError.java"
              excludes="io/quorate/client/flow/** io/quorate/client/wire/** io/quorate/client/driver/** io/quorate/client/recipe/core/**"/>
  <patternset id="server.api" includes="io/quorate/chaos/junit/* io/quorate/embedded/* io/quorate/junit/*">
    <patternset refid="client.api"/>
  </patternset>

  <macrodef name="documentation">
    <attribute name="api"/>
    <attribute name="title"/>
    <attribute name="jar"/>
    <sequential>
      <delete dir="${project.build.directory}/javadoc"/>
      <javadoc destdir="${project.build.directory}/javadoc" windowtitle="@{title} ${project.version}"
               classpathref="maven.compile.classpath" encoding="UTF-8" useexternalfile="true" failonerror="true">
        <fileset dir="src/main/java">
          <patternset refid="@{api}"/>
        </fileset>
        <arg line="-quiet -notimestamp -Xdoclint:none -J-XX:TieredStopAtLevel=1"/>
      </javadoc>
      <jar destfile="@{jar}" basedir="${project.build.directory}/javadoc"
           modificationtime="${project.build.outputTimestamp}"/>
    </sequential>
  </macrodef>

  <target name="contents" description="What both jars contain, and the licenses in the client's">
    <copy todir="${classes}/META-INF">
      <fileset file="LICENSE"/>
      <fileset file="src/packages/NOTICE"/>
      <fileset dir="src/main" includes="proto/*.proto"/>
    </copy>
    <concat destfile="${client}/LICENSE-slf4j">
      <zipentry zipfile="${org.slf4j:slf4j-api:jar}" name="META-INF/LICENSE.txt"/>
    </concat>
    <!-- protobuf-java has its license only at the top of its proto files. -->
    <concat destfile="${client}/LICENSE-protobuf">
      <zipentry zipfile="${com.google.protobuf:protobuf-java:jar}" name="google/protobuf/empty.proto"/>
      <filterchain>
        <tokenfilter>
          <filetokenizer/>
          <replaceregex pattern="\nsyntax = .*" replace="" flags="s"/>
          <replaceregex pattern="^// ?" replace="" flags="gm"/>
        </tokenfilter>
      </filterchain>
    </concat>
  </target>

  <!-- Copies the runtime libraries whose path in the Maven repository matches. -->
  <macrodef name="libraries">
    <attribute name="todir"/>
    <attribute name="path"/>
    <sequential>
      <local name="jars"/>
      <pathconvert property="jars" refid="maven.runtime.classpath">
        <regexpmapper from="^(?=.*[.]jar$).*?@{path}.*" to="\0" handledirsep="true"/>
      </pathconvert>
      <copy todir="@{todir}" flatten="true">
        <path path="${jars}"/>
      </copy>
    </sequential>
  </macrodef>

  <target name="dist" description="The distribution, except for quorate.jar">
    <!-- The launcher loads every jar in lib, so none may remain from an earlier build. -->
    <delete dir="${dist}"/>
    <copy file="${classes}/io/quorate/version.txt" todir="${dist}"/>
    <libraries todir="${dist}/lib" path="^(?!.*/(org/bouncycastle|software/amazon|org/mvnpm|org/webjars)/)"/>
    <!-- Off the class path of members; SelfSignedCertificate says why. -->
    <libraries todir="${dist}/lib/signed" path="/org/bouncycastle/"/>
    <!-- Only quorate utl has the AWS SDK on its class path, and only quorate console the scripts. -->
    <libraries todir="${dist}/lib/s3" path="/software/amazon/"/>
    <libraries todir="${dist}/lib/console" path="/org/(mvnpm|webjars)/"/>
    <!-- Unpacked, so that no code is loaded from a writable volume, which may be mounted noexec. -->
    <unzip dest="${dist}/lib/native">
      <fileset dir="${dist}/lib" includes="jffi-*-native.jar native-*.jar zstd-jni-*.jar"/>
      <patternset includes="jni/x86_64-Linux/*.so jni/aarch64-Linux/*.so **/*-linux-gnu.so"/>
      <patternset includes="linux/amd64/*.so linux/aarch64/*.so"/>
      <firstmatchmapper>
        <globmapper from="jni/*" to="*"/>
        <globmapper from="org/lmdbjava/native/*-linux-gnu.so" to="*-Linux/liblmdb.so"/>
        <globmapper from="linux/amd64/*" to="x86_64-Linux/libzstd-jni.so"/>
        <globmapper from="linux/aarch64/*" to="aarch64-Linux/libzstd-jni.so"/>
      </firstmatchmapper>
    </unzip>
    <!-- Annotations, and parts of Guava, ASM and ScalaPB that nothing loads. Exclusions in the POM
         would take them from the projects that depend on Quorate, too. -->
    <delete>
      <fileset dir="${dist}/lib">
        <include name="**/annotations-*"/>
        <include name="checker-qual-*"/>
        <include name="error_prone_annotations-*"/>
        <include name="j2objc-annotations-*"/>
        <include name="jspecify-*"/>
        <include name="jsr305-*"/>
        <include name="failureaccess-*"/>
        <include name="listenablefuture-*"/>
        <include name="asm-commons-*"/>
        <include name="scala-collection-compat_*"/>
      </fileset>
    </delete>
  </target>

  <target name="client" description="Sources and Javadoc of quorate-client">
    <delete file="${client}/quorate-client-sources.jar"/>
    <jar destfile="${client}/quorate-client-sources.jar" modificationtime="${project.build.outputTimestamp}">
      <fileset dir="src/main/java">
        <patternset refid="client.sources"/>
      </fileset>
      <fileset dir="${classes}" includes="META-INF/LICENSE META-INF/proto/*"/>
    </jar>
    <documentation api="client.api" title="Quorate client" jar="${client}/quorate-client-javadoc.jar"/>
  </target>

  <target name="server" description="Sources and Javadoc of quorate">
    <delete file="${project.build.directory}/quorate-sources.jar"/>
    <jar destfile="${project.build.directory}/quorate-sources.jar" modificationtime="${project.build.outputTimestamp}">
      <fileset dir="src/main/java"/>
      <fileset dir="${generated.messages}"/>
      <fileset dir="${classes}" includes="META-INF/LICENSE META-INF/NOTICE META-INF/proto/*"/>
    </jar>
    <documentation api="server.api" title="Quorate" jar="${project.build.directory}/quorate-javadoc.jar"/>
  </target>

  <!-- The class path sees only the classes in test/shared.txt. Isolation loads all others. -->
  <target name="test" description="quorate-test, from the classes and the distribution">
    <property name="isolated" location="${test.folder}/contents/META-INF/quorate-isolated"/>
    <!-- Without the optional libraries. -->
    <sort id="isolated.jars">
      <fileset dir="${dist}/lib" includes="*.jar signed/*.jar"
               excludes="pekko-cluster* pekko-coordination* pekko-distributed* pekko-remote*
                         *-pki_* agrona-* asn-one-* HdrHistogram-* picocli-* snakeyaml-*"/>
    </sort>
    <delete dir="${test.folder}"/>
    <unzip dest="${isolated}">
      <resources refid="isolated.jars"/>
      <patternset excludes="META-INF/* META-INF/versions/** META-INF/native-image/** module-info.class"/>
      <!-- zstd for platforms without LMDB. -->
      <patternset excludes="aix/** freebsd/** win/x86/** win/aarch64/** linux/arm/** linux/i386/**
                            linux/loongarch64/** linux/mips64/** linux/ppc64*/** linux/riscv64/** linux/s390x/**"/>
    </unzip>
    <copy todir="${isolated}">
      <fileset dir="${classes}" excludes="META-INF/** io/quorate/tools/**" excludesfile="src/packages/test/shared.txt"/>
      <fileset file="src/packages/test/logback.xml"/>
    </copy>
    <!-- Later settings win, so Quorate's come last. -->
    <concat destfile="${isolated}/reference.conf" encoding="UTF-8" fixlastline="true" eol="lf">
      <restrict>
        <archives><zips><resources refid="isolated.jars"/></zips></archives>
        <name name="reference.conf"/>
      </restrict>
      <fileset file="${classes}/reference.conf"/>
    </concat>
    <concat destfile="${isolated}/../THIRD-PARTY" binary="true">
      <restrict>
        <archives><zips><resources refid="isolated.jars"/></zips></archives>
        <name regex="^META-INF/[^/]*(LICENSE|NOTICE|COPYING)[^/]*$"/>
      </restrict>
    </concat>
    <pathconvert property="isolated.names" refid="isolated.jars" pathsep="&#10;">
      <flattenmapper/>
    </pathconvert>
    <echo file="${isolated}/../LIBRARIES" message="${isolated.names}&#10;"/>
    <jar destfile="${test.folder}/quorate-test.jar" basedir="${test.folder}/contents"
         modificationtime="${project.build.outputTimestamp}">
      <fileset dir="${classes}" includesfile="src/packages/test/shared.txt"/>
      <!-- Both loaders have the history, since only the isolated one finds Jackson's annotations. -->
      <fileset dir="${classes}" includes="io/quorate/chaos/history/* META-INF/LICENSE META-INF/spring.factories"
               excludes="**/History*"/>
      <metainf file="src/packages/test/NOTICE"/>
      <manifest>
        <attribute name="Automatic-Module-Name" value="io.quorate.test"/>
        <attribute name="Implementation-Version" value="${project.version}"/>
      </manifest>
    </jar>
    <delete dir="${test.folder}/contents"/>
    <copy file="src/packages/test/quorate-test.pom" todir="${test.folder}">
      <filterchain><expandproperties/></filterchain>
    </copy>
  </target>

  <macrodef name="control">
    <attribute name="architecture"/>
    <sequential>
      <copy todir="${project.build.directory}/deb/@{architecture}" overwrite="true">
        <fileset dir="src/packages/deb"/>
        <filterset>
          <filter token="architecture" value="@{architecture}"/>
        </filterset>
      </copy>
    </sequential>
  </macrodef>

  <target name="control" description="The control files of the Debian packages">
    <control architecture="amd64"/>
    <control architecture="arm64"/>
  </target>
</project>
