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

  <artifactId>levee-spring-boot-starter</artifactId>
  <name>Levee Spring Boot starter</name>
  <description>An embedded ActiveMQ broker on Levee, with a health indicator and meters.</description>

  <properties>
    <levee.module.name>io.levee.spring</levee.module.name>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- First, because Spring Boot manages an older Jackson than ActiveMQ names. -->
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>${spring-boot.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-jms-adapter</artifactId>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-micrometer</artifactId>
    </dependency>
    <!-- The fallback index, for platforms where LevelDB's library does not load. -->
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-rocksdb</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-activemq</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-actuator</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.activemq</groupId>
      <artifactId>activemq-broker</artifactId>
    </dependency>

    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.activemq</groupId>
      <artifactId>activemq-kahadb-store</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-ratis</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
