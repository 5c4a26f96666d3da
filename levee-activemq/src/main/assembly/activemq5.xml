<?xml version="1.0" encoding="UTF-8"?>
<!-- The zip with replication, for ActiveMQ 5.19. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>activemq5</id>
  <formats>
    <format>zip</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <componentDescriptors>
    <componentDescriptor>contents.xml</componentDescriptor>
    <componentDescriptor>rocksdb-contents.xml</componentDescriptor>
    <componentDescriptor>replication-contents.xml</componentDescriptor>
  </componentDescriptors>
  <files>
    <!-- Takes the place of the jar in contents.xml, because a file has precedence over a dependency set.
         It has that jar's name, so that unpacking one zip over another leaves the broker one adapter. -->
    <file>
      <source>${maven.multiModuleProjectDirectory}/jms-adapter/target/levee-jms-adapter-${project.version}-activemq5.jar</source>
      <outputDirectory>lib/extra</outputDirectory>
      <destName>levee-jms-adapter-${project.version}.jar</destName>
      <fileMode>0644</fileMode>
    </file>
    <!-- The command runs on its own ActiveMQ 6 in levee/lib, which precedes lib/extra on its class path. -->
    <file>
      <source>${project.build.directory}/cli/levee-cli-${project.version}/lib/levee-jms-adapter-${project.version}.jar</source>
      <outputDirectory>levee/lib</outputDirectory>
      <fileMode>0644</fileMode>
    </file>
  </files>
</assembly>
