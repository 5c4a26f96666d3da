<?xml version="1.0" encoding="UTF-8"?>
<!-- Laid out like an installation of ActiveMQ, over which it is unpacked. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>zip</id>
  <formats>
    <format>zip</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <fileSets>
    <fileSet>
      <directory>src/main/zip</directory>
      <outputDirectory />
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <!-- The operator pages. They link only to each other; ManualTest checks that. -->
    <fileSet>
      <directory>${maven.multiModuleProjectDirectory}/docs</directory>
      <outputDirectory>levee/docs</outputDirectory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
      <includes>
        <include>broker-log-topics.md</include>
        <include>commands.md</include>
        <include>configure.md</include>
        <include>install.md</include>
        <include>monitor.md</include>
        <include>operate.md</include>
        <include>troubleshoot.md</include>
      </includes>
    </fileSet>
  </fileSets>
  <files>
    <file>
      <source>${maven.multiModuleProjectDirectory}/LICENSE</source>
      <outputDirectory>levee</outputDirectory>
      <fileMode>0644</fileMode>
    </file>
  </files>
  <dependencySets>
    <dependencySet>
      <outputDirectory>lib/extra</outputDirectory>
      <outputFileNameMapping>${artifact.artifactId}-${artifact.baseVersion}.${artifact.extension}</outputFileNameMapping>
      <useProjectArtifact>false</useProjectArtifact>
      <useStrictFiltering>true</useStrictFiltering>
      <scope>runtime</scope>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
      <!-- All else that the adapter needs is in ActiveMQ. -->
      <includes>
        <include>io.levee:*</include>
        <include>org.fusesource.leveldbjni:leveldbjni-all</include>
      </includes>
    </dependencySet>
  </dependencySets>
</assembly>
