<!-- The log of embedded members in an application without SLF4J 2. -->
<configuration>
  <appender name="err" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.quorate.chaos" level="INFO"/>
  <root level="${quorate.test.log-level:-WARN}">
    <appender-ref ref="err"/>
  </root>
</configuration>
