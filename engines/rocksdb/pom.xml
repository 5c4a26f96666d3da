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

  <artifactId>levee-store-rocksdb</artifactId>
  <name>Levee RocksDB index</name>
  <description>Lets a store use RocksDB as its index, also where LevelDB does not run.</description>

  <properties>
    <levee.module.name>io.levee.rocksdb</levee.module.name>
  </properties>

  <!-- The tests are in engines/leveldb, which needs this module to run on machines without LevelDB. -->
  <dependencies>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
    </dependency>
  </dependencies>
</project>
