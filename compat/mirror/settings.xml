<?xml version="1.0" encoding="UTF-8"?>
<!-- Sends all of Maven's requests to Mirror.java. -->
<settings>
  <mirrors>
    <mirror>
      <id>company</id>
      <mirrorOf>*</mirrorOf>
      <url>http://127.0.0.1:8081/</url>
    </mirror>
  </mirrors>
  <servers>
    <server>
      <id>company</id>
      <username>tester</username>
      <password>example</password>
    </server>
  </servers>
</settings>
