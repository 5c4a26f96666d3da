<?xml version="1.0" encoding="UTF-8"?>
<!-- The recommended zip: the plug-in, the command and the manual, with RocksDB. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>rocksdb</id>
  <formats>
    <format>zip</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <componentDescriptors>
    <componentDescriptor>contents.xml</componentDescriptor>
    <componentDescriptor>rocksdb-contents.xml</componentDescriptor>
  </componentDescriptors>
</assembly>
