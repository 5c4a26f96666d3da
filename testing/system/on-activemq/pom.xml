<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.levee</groupId>
    <artifactId>levee-parent</artifactId>
    <version>3.0.0-SNAPSHOT</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>levee-on-activemq</artifactId>
  <name>Levee on another ActiveMQ</name>
  <description>Not a module. It runs Surefire on the classes and jars that scripts/on-activemq has collected.</description>

  <properties>
    <levee.test.jvms>4</levee.test.jvms>
    <levee.test.excludedTags>engines,harnesses,series,versions</levee.test.excludedTags>
    <surefire.timeout>3000</surefire.timeout>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.vintage</groupId>
      <artifactId>junit-vintage-engine</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- As in testing/system. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Some of the adapter's tests read its sources. -->
          <basedir>${maven.multiModuleProjectDirectory}/jms-adapter</basedir>
          <testClassesDirectory>${levee.work}/lib/classes</testClassesDirectory>
          <reportsDirectory>${levee.work}/reports</reportsDirectory>
          <workingDirectory>${levee.work}/fork-${surefire.forkNumber}</workingDirectory>
          <systemPropertyVariables>
            <levee.checkout>${maven.multiModuleProjectDirectory}</levee.checkout>
            <java.net.preferIPv4Stack>true</java.net.preferIPv4Stack>
            <org.apache.activemq.AutoFailTestSupport.disableSystemExit>true</org.apache.activemq.AutoFailTestSupport.disableSystemExit>
            <org.apache.activemq.broker.jmx.createConnector>false</org.apache.activemq.broker.jmx.createConnector>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>transformer</id>
      <dependencies>
        <dependency>
          <groupId>org.eclipse.transformer</groupId>
          <artifactId>org.eclipse.transformer.cli</artifactId>
          <version>1.0.0</version>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
