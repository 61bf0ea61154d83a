<?xml version="1.0" encoding="UTF-8"?>
<!-- The content of the archive, which the Debian package installs in /usr/share/quorate. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>archive</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <baseDirectory>quorate-${project.version}</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>bin</directory>
      <includes>
        <include>quorate</include>
      </includes>
      <fileMode>0755</fileMode>
    </fileSet>
    <fileSet>
      <directory>.</directory>
      <outputDirectory/>
      <includes>
        <include>bin/build.sh</include>
        <include>conf/**</include>
        <include>docs/**</include>
        <include>CHANGELOG.md</include>
        <include>CONTRIBUTING.md</include>
        <include>LICENSE</include>
        <include>README.md</include>
        <include>SECURITY.md</include>
      </includes>
      <excludes>
        <exclude>conf/monitoring/alerts.yml</exclude>
        <exclude>conf/monitoring/dashboard.json</exclude>
      </excludes>
      <fileMode>0644</fileMode>
    </fileSet>
    <!-- In a checkout, conf/monitoring has links to these. -->
    <fileSet>
      <directory>k8s/chart/files</directory>
      <outputDirectory>conf/monitoring</outputDirectory>
      <includes>
        <include>alerts.yml</include>
        <include>dashboard.json</include>
      </includes>
      <fileMode>0644</fileMode>
    </fileSet>
    <!-- Without the CDS archives, which are valid only for the JVM that wrote them. -->
    <fileSet>
      <directory>${project.build.directory}/dist</directory>
      <outputDirectory/>
      <includes>
        <include>quorate.jar</include>
        <include>version.txt</include>
        <include>lib/**</include>
      </includes>
      <fileMode>0644</fileMode>
    </fileSet>
  </fileSets>
</assembly>
