<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.levee</groupId>
    <artifactId>levee-parent</artifactId>
    <version>1.2.0-SNAPSHOT</version>
  </parent>

  <artifactId>levee-activemq</artifactId>
  <packaging>pom</packaging>
  <name>Levee for ActiveMQ</name>
  <description>The zip to unpack into an ActiveMQ installation, and its tests.</description>

  <dependencies>
    <!-- What the archive holds: the adapter with its dependencies, and the command. -->
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-jms-adapter</artifactId>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-monitor</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-cli</artifactId>
      <version>${project.version}</version>
      <type>zip</type>
      <scope>runtime</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Only in the replication variant. -->
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-ratis</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- In the RocksDB and replication variants. -->
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-rocksdb</artifactId>
      <scope>runtime</scope>
    </dependency>

    <!-- What an installation of ActiveMQ holds: src/test/assembly/activemq.xml puts it in its place. -->
    <dependency>
      <groupId>org.apache.activemq</groupId>
      <artifactId>activemq-console</artifactId>
      <version>${activemq.testing.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.activemq</groupId>
      <artifactId>activemq-spring</artifactId>
      <version>${activemq.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.activemq</groupId>
      <artifactId>activemq-kahadb-store</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.activemq</groupId>
      <artifactId>activemq-amqp</artifactId>
      <version>${activemq.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.activemq</groupId>
      <artifactId>activemq-mqtt</artifactId>
      <version>${activemq.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.activemq</groupId>
      <artifactId>activemq-stomp</artifactId>
      <version>${activemq.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.logging.log4j</groupId>
      <artifactId>log4j-slf4j2-impl</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>jcl-over-slf4j</artifactId>
      <version>${slf4j.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-context</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-jms</artifactId>
      <scope>test</scope>
    </dependency>

    <!-- Clients and tests -->
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.qpid</groupId>
      <artifactId>qpid-jms-client</artifactId>
      <version>2.10.0</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.jolokia</groupId>
      <artifactId>jolokia-server-core</artifactId>
      <version>2.6.0</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
      <version>2.5</version>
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
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Libraries must not stay behind from an earlier build, which may have used another ActiveMQ. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>remove-unpacked-command</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.directory}/cli</directory>
                </fileset>
                <fileset>
                  <directory>${project.build.directory}/activemq</directory>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>runtime-lib</id>
            <phase>none</phase>
          </execution>
          <execution>
            <id>unpack-command</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <configuration>
              <includeArtifactIds>levee-cli</includeArtifactIds>
              <outputDirectory>${project.build.directory}/cli</outputDirectory>
              <markersDirectory>${project.build.directory}/cli</markersDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <configuration>
          <recompressZippedFiles>false</recompressZippedFiles>
        </configuration>
        <executions>
          <execution>
            <id>zip</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <appendAssemblyId>false</appendAssemblyId>
              <descriptors>
                <descriptor>src/main/assembly/zip.xml</descriptor>
              </descriptors>
            </configuration>
          </execution>
          <!-- In a directory of its own, so that target/levee-activemq-*.zip names one file. -->
          <execution>
            <id>zip-with-rocksdb</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/rocksdb</outputDirectory>
              <descriptors>
                <descriptor>src/main/assembly/rocksdb.xml</descriptor>
              </descriptors>
            </configuration>
          </execution>
          <execution>
            <id>zip-with-replication</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/replication</outputDirectory>
              <descriptors>
                <descriptor>src/main/assembly/replication.xml</descriptor>
              </descriptors>
            </configuration>
          </execution>
          <execution>
            <id>installation-to-test-with</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <attach>false</attach>
              <appendAssemblyId>false</appendAssemblyId>
              <finalName>activemq</finalName>
              <descriptors>
                <descriptor>src/test/assembly/activemq.xml</descriptor>
              </descriptors>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Must be listed after the assembly plugin, which runs in the same phase. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>sbom-and-checksums</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <!-- ./levee builds no zips. -->
              <skip>${assembly.skipAssembly}</skip>
              <target>
                <exec executable="${java.home}/bin/java" failonerror="true">
                  <!-- Not limited to the first compiler tier, which has no fast SHA-256. -->
                  <arg value="-XX:+UseSerialGC" />
                  <arg file="${maven.multiModuleProjectDirectory}/scripts/sbom/Sbom.java" />
                  <arg file="${maven.multiModuleProjectDirectory}/scripts/sbom/libraries.txt" />
                  <arg value="${project.version}" />
                  <arg file="${project.build.directory}/${project.artifactId}-${project.version}.zip" />
                  <arg file="${project.build.directory}/rocksdb/${project.artifactId}-${project.version}-rocksdb.zip" />
                  <arg file="${project.build.directory}/replication/${project.artifactId}-${project.version}-replication.zip" />
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The tests look at the finished archive, so that they come after it. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>tests</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>testCompile</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>tests</id>
            <phase>integration-test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <systemPropertyVariables>
                <levee.zip>${project.build.directory}/${project.build.finalName}.zip</levee.zip>
                <levee.cli.zip>${maven.multiModuleProjectDirectory}/levee-cli/target/levee-cli-${project.version}.zip</levee.cli.zip>
                <levee.installation>${project.build.directory}/activemq</levee.installation>
                <sun.tools.attach.attachTimeout>60000</sun.tools.attach.attachTimeout>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The same archive in ActiveMQ 6.1: mvn verify -pl levee-activemq -am -Pactivemq-6.1 -->
    <profile>
      <id>activemq-6.1</id>
      <properties>
        <activemq.version>${activemq.oldest.version}</activemq.version>
        <activemq.testing.version>${activemq.oldest.version}</activemq.testing.version>
        <spring.version>6.1.21</spring.version>
        <levee.test.excludedTags />
      </properties>
    </profile>
    <!-- The same in ActiveMQ 6.2: mvn verify -pl levee-activemq -am -Pactivemq-6.2 -->
    <profile>
      <id>activemq-6.2</id>
      <properties>
        <activemq.version>${activemq.6.2.version}</activemq.version>
        <activemq.testing.version>6.2.8</activemq.testing.version>
        <spring.version>6.2.19</spring.version>
        <levee.test.excludedTags />
      </properties>
    </profile>
  </profiles>
</project>
