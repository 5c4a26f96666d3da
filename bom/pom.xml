<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent, so that importing this manages the versions of Levee's libraries and nothing else. -->
  <groupId>io.levee</groupId>
  <artifactId>levee-bom</artifactId>
  <version>2.0.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Levee BOM</name>
  <description>The versions of Levee's libraries.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.levee</groupId>
        <artifactId>levee-store-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.levee</groupId>
        <artifactId>levee-store-engine</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.levee</groupId>
        <artifactId>levee-store-leveldb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.levee</groupId>
        <artifactId>levee-store-rocksdb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.levee</groupId>
        <artifactId>levee-store-ratis</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.levee</groupId>
        <artifactId>levee-store-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.levee</groupId>
        <artifactId>levee-dtx</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.levee</groupId>
        <artifactId>levee-narayana</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.levee</groupId>
        <artifactId>levee-micrometer</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.levee</groupId>
        <artifactId>levee-jms-adapter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.levee</groupId>
        <artifactId>levee-jms-adapter</artifactId>
        <version>${project.version}</version>
        <classifier>activemq5</classifier>
      </dependency>
      <dependency>
        <groupId>io.levee</groupId>
        <artifactId>levee-monitor</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.levee</groupId>
        <artifactId>levee-shell</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.levee</groupId>
        <artifactId>levee-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.levee</groupId>
        <artifactId>levee-store-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <!-- "mvn spotless:apply" must find the plug-in in every module. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
