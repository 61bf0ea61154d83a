<?xml version="1.0" encoding="UTF-8"?>
<!-- Builds the image with Jib, without a daemon or a registry. k8s/image/build calls it with the
     base image in image.folder, and the tag in image.name. It compiles nothing. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.quorate</groupId>
  <artifactId>quorate-image</artifactId>
  <version>1</version>
  <packaging>jar</packaging>
  <name>Quorate image</name>

  <properties>
    <image.folder>${project.basedir}/../../target/image</image.folder>
    <image.name>quorate</image.name>
    <image.architecture>amd64</image.architecture>
    <home>/opt/quorate</home>
  </properties>

  <build>
    <directory>${image.folder}/maven</directory>
    <plugins>
      <plugin>
        <groupId>com.google.cloud.tools</groupId>
        <artifactId>jib-maven-plugin</artifactId>
        <version>3.5.2</version>
        <configuration>
          <from>
            <image>tar://${image.folder}/base.tar</image>
            <platforms>
              <platform>
                <architecture>${image.architecture}</architecture>
                <os>linux</os>
              </platform>
            </platforms>
          </from>
          <to>
            <image>${image.name}</image>
          </to>
          <!-- One layer each, since libraries change less often than Quorate. -->
          <extraDirectories>
            <paths>
              <path>
                <from>${image.folder}/root${home}/target/dist/lib</from>
                <into>${home}/target/dist/lib</into>
              </path>
              <path>
                <from>${image.folder}/root${home}</from>
                <into>${home}</into>
                <excludes>target/dist/lib/**</excludes>
              </path>
            </paths>
            <permissions>
              <permission>
                <file>${home}/bin/quorate</file>
                <mode>755</mode>
              </permission>
            </permissions>
          </extraDirectories>
          <!-- The same values as in the Dockerfile. -->
          <container>
            <entrypoint>${home}/bin/quorate</entrypoint>
            <args>serve</args>
            <environment>
              <PATH>/usr/local/bin:/usr/bin</PATH>
              <JAVA_HOME>/opt/java</JAVA_HOME>
              <QUORATE_NO_BUILD>1</QUORATE_NO_BUILD>
            </environment>
            <ports>
              <port>2379</port>
              <port>2380</port>
            </ports>
            <volumes>
              <volume>/var/lib/quorate</volume>
            </volumes>
            <user>65532:65532</user>
            <workingDirectory>/var/lib/quorate</workingDirectory>
          </container>
          <outputPaths>
            <tar>${image.folder}/quorate.tar</tar>
          </outputPaths>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
