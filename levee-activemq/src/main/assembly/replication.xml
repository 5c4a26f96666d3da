<?xml version="1.0" encoding="UTF-8"?>
<!-- The recommended zip with replication. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>replication</id>
  <formats>
    <format>zip</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <componentDescriptors>
    <componentDescriptor>contents.xml</componentDescriptor>
    <componentDescriptor>rocksdb-contents.xml</componentDescriptor>
    <componentDescriptor>replication-contents.xml</componentDescriptor>
  </componentDescriptors>
</assembly>
