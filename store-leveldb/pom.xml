<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.levee</groupId>
    <artifactId>levee-parent</artifactId>
    <version>3.0.0-SNAPSHOT</version>
  </parent>

  <artifactId>levee-store-leveldb</artifactId>
  <name>Levee store on LevelDB</name>
  <description>The message store on LevelDB.</description>

  <properties>
    <levee.module.name>io.levee.leveldb</levee.module.name>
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
      <artifactId>levee-store-log</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-rocksdb</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- All later modules wait for this one, and its tests often wait for an fsync. -->
          <forkCount>3</forkCount>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
