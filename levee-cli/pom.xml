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

  <artifactId>levee-cli</artifactId>
  <name>Levee command</name>
  <description>The levee command.</description>

  <properties>
    <levee.module.name>io.levee.cli</levee.module.name>
    <!-- The last two modules wait for this one. -->
    <levee.test.jvms>2</levee.test.jvms>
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
    <!-- For ./levee and the RocksDB variant of the zip. The plain zip leaves it out. -->
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-rocksdb</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- For ./levee. This module's zips leave it out; the broker's zip with replication has it. -->
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-ratis</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-dtx</artifactId>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-jms-adapter</artifactId>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-shell</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.activemq</groupId>
      <artifactId>activemq-broker</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.activemq</groupId>
      <artifactId>activemq-client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.activemq</groupId>
      <artifactId>activemq-kahadb-store</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.levee</groupId>
      <artifactId>levee-store-testkit</artifactId>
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
    <finalName>levee-cli</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <configuration>
          <finalName>${project.artifactId}-${project.version}</finalName>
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
          <!-- In a directory of its own, so that target/levee-cli-*.zip names one file. -->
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
        </executions>
      </plugin>
      <!-- Must be listed after the assembly plugin, which runs in the same phase. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>shell-completion</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${assembly.skipAssembly}</skip>
              <target>
                <java classname="picocli.AutoComplete" classpathref="maven.runtime.classpath" fork="true" failonerror="true">
                  <jvmarg value="-XX:TieredStopAtLevel=1" />
                  <sysproperty key="picocli.autocomplete.systemExitOnError" value="true" />
                  <arg line="io.levee.cli.Main --force --completionScript" />
                  <arg file="${project.build.directory}/completion.bash" />
                </java>
              </target>
            </configuration>
          </execution>
          <execution>
            <!-- Gathers the operator's pages, and adjusts their links to the zip's layout. ManualTest checks the links. -->
            <id>manual</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${assembly.skipAssembly}</skip>
              <target>
                <property name="manual.root" location="${maven.multiModuleProjectDirectory}" />
                <property name="manual.dir" location="${project.build.directory}/manual" />
                <property name="manual.modules" value="(levee-cli|store-leveldb|integrations/monitor|testing/conformance)" />
                <delete dir="${manual.dir}" />
                <copy todir="${manual.dir}/docs" encoding="UTF-8">
                  <fileset dir="${manual.root}/docs/operate" />
                  <filterchain>
                    <replaceregex pattern="\.\./\.\./${manual.modules}/" replace="reference/" flags="g" />
                    <replacestring from="../embed/operate.md" to="reference/embedded.md" />
                    <replaceregex pattern="\[([^]]*)]\(\.\./(guarantees|performance)[^)]*\)" replace="\1 (in the source tree)" flags="g" />
                  </filterchain>
                </copy>
                <!-- The specifications that are kept beside their code. -->
                <copy todir="${manual.dir}/docs/reference" encoding="UTF-8" flatten="true">
                  <filelist dir="${manual.root}/levee-cli" files="export-format.md json-output.md" />
                  <filelist dir="${manual.root}/store-leveldb" files="backup-format.md older-formats.md repair-rules.md" />
                  <filelist dir="${manual.root}/integrations/monitor" files="metrics.md" />
                  <filelist dir="${manual.root}/testing/conformance" files="kahadb-differences.md tested-versions.md" />
                  <filterchain>
                    <replaceregex pattern="(\.\./)+${manual.modules}/" replace="" flags="g" />
                    <replaceregex pattern="(\.\./)+docs/operate/" replace="../" flags="g" />
                  </filterchain>
                </copy>
                <copy file="${manual.root}/docs/embed/operate.md" tofile="${manual.dir}/docs/reference/embedded.md" encoding="UTF-8">
                  <filterchain>
                    <replaceregex pattern="(\.\./)+${manual.modules}/" replace="" flags="g" />
                    <replacestring from="../operate/" to="../" />
                  </filterchain>
                </copy>
                <!-- A link to a page that is not in the zip becomes plain text. -->
                <copy todir="${manual.dir}" encoding="UTF-8">
                  <filelist dir="${manual.root}" files="CHANGELOG.md SECURITY.md" />
                  <filterchain>
                    <tokenfilter>
                      <filetokenizer />
                      <replaceregex pattern="\[([^]]*)]\((?!docs/operate/|#)[^)]*\)" replace="\1" flags="g" />
                      <replacestring from="](docs/operate/" to="](docs/" />
                    </tokenfilter>
                  </filterchain>
                </copy>
              </target>
            </configuration>
          </execution>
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
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <!-- Tests let operators end branches by the thousand, and each is a line. -->
            <org.slf4j.simpleLogger.logFile>${project.build.directory}/tests-${surefire.forkNumber}.log</org.slf4j.simpleLogger.logFile>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <addClasspath>true</addClasspath>
              <classpathPrefix>lib/</classpathPrefix>
              <mainClass>io.levee.cli.Main</mainClass>
              <useUniqueVersions>false</useUniqueVersions>
            </manifest>
            <manifestEntries>
              <!-- Java warns about LevelDB's library without it. -->
              <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
