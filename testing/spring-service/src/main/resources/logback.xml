<configuration>
  <appender name="file" class="ch.qos.logback.core.FileAppender">
    <file>${levee.run}/harness.log</file>
    <encoder>
      <pattern>%d %level [%thread] %logger: %msg%n</pattern>
    </encoder>
  </appender>
  <root level="INFO">
    <appender-ref ref="file" />
  </root>
</configuration>
