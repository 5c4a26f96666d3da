<?xml version="1.0" encoding="UTF-8"?>
<!-- What both variants of the zip hold. The zip of levee-activemq takes its command and manual from here too. -->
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
        <exclude>bin/*</exclude>
      </excludes>
    </fileSet>
    <fileSet>
      <directory>src/main/zip</directory>
      <outputDirectory />
      <fileMode>0755</fileMode>
      <directoryMode>0755</directoryMode>
      <lineEnding>unix</lineEnding>
      <includes>
        <include>bin/levee</include>
      </includes>
    </fileSet>
    <fileSet>
      <directory>src/main/zip</directory>
      <outputDirectory />
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
      <lineEnding>dos</lineEnding>
      <includes>
        <include>bin/levee.bat</include>
      </includes>
    </fileSet>
    <!-- The operator's manual, the changelog and the security policy, as pom.xml has gathered them. -->
    <fileSet>
      <directory>${project.build.directory}/manual</directory>
      <outputDirectory />
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>
  <files>
    <file>
      <source>${maven.multiModuleProjectDirectory}/LICENSE</source>
      <fileMode>0644</fileMode>
    </file>
    <file>
      <source>${project.build.directory}/completion.bash</source>
      <fileMode>0644</fileMode>
      <lineEnding>unix</lineEnding>
    </file>
  </files>
  <dependencySets>
    <dependencySet>
      <outputDirectory>lib</outputDirectory>
      <outputFileNameMapping>${artifact.artifactId}-${artifact.baseVersion}.${artifact.extension}</outputFileNameMapping>
      <useProjectArtifact>true</useProjectArtifact>
      <scope>runtime</scope>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
      <excludes>
        <exclude>io.levee:levee-store-rocksdb</exclude>
        <exclude>org.rocksdb:rocksdbjni</exclude>
        <exclude>io.levee:levee-store-ratis</exclude>
        <exclude>org.apache.ratis:*</exclude>
      </excludes>
    </dependencySet>
  </dependencySets>
</component>
