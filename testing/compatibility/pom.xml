<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.levee</groupId>
    <artifactId>levee-parent</artifactId>
    <version>3.0.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>levee-compatibility</artifactId>
  <name>Levee compatibility gate</name>
  <description>Tests that stored data, the Java API and public names stay compatible.</description>

  <properties>
    <levee.module.name>io.levee.compatibility</levee.module.name>
  </properties>

  <dependencies>
    <!-- Brings the store, XA, the adapter, the shell and ActiveMQ. -->
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-cli</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-micrometer</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-monitor</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- For "mvn test", which ends before this library is shaded into levee-monitor. -->
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
      <version>${micrometer.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-narayana</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Only their signatures and property metadata are read. Spring Boot needs other library versions. -->
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-spring-boot-starter</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-spring-boot-starter</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Supertypes of the API in io.levee.dtx.narayana. -->
    <dependency>
      <groupId>org.jboss.narayana.jta</groupId>
      <artifactId>narayana-jta</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.jboss</groupId>
      <artifactId>jboss-transaction-spi</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Named in the signatures of the commands of levee perf. -->
    <dependency>
      <groupId>me.tongfei</groupId>
      <artifactId>progressbar</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-fault-tests</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-test-brokers</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Only its command line is read; the peers it measures are not needed.
         Last, because the manifest of its jar adds their libraries to the class path. -->
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-perf-tests</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-rocksdb</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- This module is built last, so it keeps two JVMs in a parallel build. -->
          <forkCount>2</forkCount>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
