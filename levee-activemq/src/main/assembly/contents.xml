<?xml version="1.0" encoding="UTF-8"?>
<!-- What all variants of the zip hold, laid out like the ActiveMQ installation over which it is unpacked. -->
<component xmlns="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0"
           xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
           xsi:schemaLocation="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0 http://maven.apache.org/xsd/assembly-component-2.2.0.xsd">
  <fileSets>
    <fileSet>
      <directory>src/main/zip</directory>
      <outputDirectory />
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
      <excludes>
        <exclude>levee/deploy/run-broker</exclude>
      </excludes>
    </fileSet>
    <fileSet>
      <directory>src/main/zip</directory>
      <outputDirectory />
      <fileMode>0755</fileMode>
      <directoryMode>0755</directoryMode>
      <lineEnding>unix</lineEnding>
      <includes>
        <include>levee/deploy/run-broker</include>
      </includes>
    </fileSet>
    <fileSet>
      <directory>${project.build.directory}/cli/levee-cli-${project.version}</directory>
      <outputDirectory />
      <fileMode>0755</fileMode>
      <directoryMode>0755</directoryMode>
      <includes>
        <include>bin/levee</include>
      </includes>
    </fileSet>
    <fileSet>
      <directory>${project.build.directory}/cli/levee-cli-${project.version}</directory>
      <outputDirectory />
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
      <includes>
        <include>bin/levee.bat</include>
      </includes>
    </fileSet>
    <fileSet>
      <directory>${maven.multiModuleProjectDirectory}/integrations/monitor/src/main/prometheus</directory>
      <outputDirectory>levee/monitor</outputDirectory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>${maven.multiModuleProjectDirectory}/integrations/monitor/src/main/haproxy</directory>
      <outputDirectory>levee/monitor</outputDirectory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <!-- The manual, and the libraries that only the command uses. The broker does not load jars from here. -->
    <fileSet>
      <directory>${project.build.directory}/cli/levee-cli-${project.version}</directory>
      <outputDirectory>levee</outputDirectory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
      <excludes>
        <exclude>bin/**</exclude>
        <exclude>README.md</exclude>
        <exclude>lib/levee-store-api-*</exclude>
        <exclude>lib/levee-store-log-*</exclude>
        <exclude>lib/levee-store-engine-*</exclude>
        <exclude>lib/levee-store-leveldb-*</exclude>
        <exclude>lib/levee-dtx-*</exclude>
        <exclude>lib/levee-jms-adapter-*</exclude>
        <exclude>lib/leveldbjni-*</exclude>
      </excludes>
    </fileSet>
  </fileSets>
  <!-- All else that the adapter needs is in ActiveMQ. -->
  <dependencySets>
    <dependencySet>
      <outputDirectory>lib/extra</outputDirectory>
      <outputFileNameMapping>${artifact.artifactId}-${artifact.baseVersion}.${artifact.extension}</outputFileNameMapping>
      <useProjectArtifact>false</useProjectArtifact>
      <scope>runtime</scope>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
      <includes>
        <include>io.levee:levee-store-api</include>
        <include>io.levee:levee-store-log</include>
        <include>io.levee:levee-store-engine</include>
        <include>io.levee:levee-store-leveldb</include>
        <include>io.levee:levee-dtx</include>
        <include>io.levee:levee-jms-adapter</include>
        <include>io.levee:levee-monitor</include>
        <include>org.fusesource.leveldbjni:leveldbjni-all</include>
      </includes>
    </dependencySet>
  </dependencySets>
</component>
