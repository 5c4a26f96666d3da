<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.levee</groupId>
    <artifactId>levee-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>levee-fault-tests</artifactId>
  <name>Levee fault campaigns</name>
  <description>Kills, power cuts, I/O errors, damage and full disks, checked from outside the store.</description>

  <properties>
    <levee.module.name>io.levee.faults</levee.module.name>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-leveldb</artifactId>
    </dependency>
    <!-- The damage campaign reads the store's warnings in this logger's format. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
