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

  <artifactId>levee-monitor</artifactId>
  <name>Levee monitor</name>
  <description>The broker's HTTP endpoint for health probes and Prometheus.</description>

  <properties>
    <levee.module.name>io.levee.monitor</levee.module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-jms-adapter</artifactId>
    </dependency>

    <!-- The optional libraries are inside the jar under other package names. ActiveMQ's lib/ has parts of
         Micrometer in versions of its own. -->
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-micrometer</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
      <version>${micrometer.version}</version>
      <optional>true</optional>
      <!-- For histograms and the binary format, which are not used. -->
      <exclusions>
        <exclusion>
          <groupId>org.hdrhistogram</groupId>
          <artifactId>*</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.latencyutils</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>

    <dependency>
      <groupId>org.apache.activemq</groupId>
      <artifactId>activemq-broker</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-rocksdb</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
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
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise a second build would relocate the finished jar again. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <includes>
                  <include>io.levee:levee-micrometer</include>
                  <include>io.micrometer:*</include>
                  <include>io.prometheus:*</include>
                </includes>
                <excludes>
                  <exclude>io.prometheus:prometheus-metrics-exposition-formats</exclude>
                </excludes>
              </artifactSet>
              <!-- The properties files name each library and its version, for the SBOM and for scanners. -->
              <filters>
                <filter>
                  <artifact>io.levee:levee-micrometer</artifact>
                  <includes>
                    <include>io/**</include>
                    <include>META-INF/maven/**/pom.properties</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>io.micrometer:*</artifact>
                  <includes>
                    <include>io/**</include>
                    <include>META-INF/micrometer-*.properties</include>
                    <include>META-INF/NOTICE</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>io.prometheus:*</artifact>
                  <includes>
                    <include>io/**</include>
                    <include>META-INF/maven/**/pom.properties</include>
                  </includes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/NOTICE</resource>
                </transformer>
              </transformers>
              <relocations>
                <relocation>
                  <pattern>io.levee.micrometer</pattern>
                  <shadedPattern>io.levee.monitor.shaded.meters</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.micrometer</pattern>
                  <shadedPattern>io.levee.monitor.shaded.micrometer</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.prometheus</pattern>
                  <shadedPattern>io.levee.monitor.shaded.prometheus</shadedPattern>
                </relocation>
              </relocations>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
