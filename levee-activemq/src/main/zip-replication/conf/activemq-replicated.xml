<?xml version="1.0" encoding="UTF-8"?>
<!--
  A complete configuration for one of three brokers that replicate their Levee store. The leader is the active broker, and
  the others are standbys. levee/docs/replication.md explains the set-up.

  Use the same file on all nodes, and change only nodeId. Commented-out properties show their defaults.
  The store's other properties are explained in activemq-levee.xml, and apply here too.
  This file does not copy a KahaDB store. If you have one, migrate it with activemq-levee.xml first.
-->
<beans xmlns="http://www.springframework.org/schema/beans"
       xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
       xsi:schemaLocation="
         http://www.springframework.org/schema/beans http://www.springframework.org/schema/beans/spring-beans.xsd
         http://activemq.apache.org/schema/core http://activemq.apache.org/schema/core/activemq-core.xsd">

  <!-- Names a misspelled property of Levee in the log's first ERROR line. -->
  <import resource="classpath*:META-INF/levee-property-check.xml"/>

  <!-- Resolves system properties such as ${activemq.data}, and the entries of credentials.properties. -->
  <bean class="org.springframework.context.support.PropertySourcesPlaceholderConfigurer">
    <property name="location" value="file:${activemq.conf}/credentials.properties"/>
    <property name="ignoreResourceNotFound" value="true"/>
    <property name="localOverride" value="true"/>
  </bean>

  <!-- All nodes of a cluster have the same brokerName. In a network of brokers, each cluster needs its own.
       With start="false", the launcher starts the broker, and restarts it as a standby when it loses the leadership. -->
  <broker xmlns="http://activemq.apache.org/schema/core"
          id="replicatedBroker" brokerName="localhost" dataDirectory="${activemq.data}" schedulerSupport="true" start="false">

    <persistenceAdapter>
      <bean xmlns="http://www.springframework.org/schema/beans"
            class="io.levee.activemq.LeveePersistenceAdapter">

        <!-- This node's copy of the store and its Raft log, on a local ext4 or XFS disk. Never share or copy it. -->
        <property name="directory" value="${activemq.data}/levee"/>

        <!-- This node: a, b or c. The environment variable LEVEE_NODE_ID overrides the value after the colon. -->
        <property name="nodeId" value="${LEVEE_NODE_ID:a}"/>

        <!-- All nodes as id=host:port. The nodes and "levee cluster" use these ports; clients do not.
             The first start waits for all of them. Afterwards, change the members with "levee cluster".
             LEVEE_PEERS overrides the list. -->
        <property name="peers" value="${LEVEE_PEERS:a=mq1.example.com:61700,b=mq2.example.com:61700,c=mq3.example.com:61700}"/>

        <!-- This node's key. Its certificate must name this node's host in peers.
             Set the two passwords in credentials.properties. -->
        <property name="keyStore" value="${activemq.conf}/levee-node.p12"/>
        <property name="keyStorePassword" value="${levee.keyStorePassword}"/>

        <!-- The cluster's certificate authority. Every certificate that it signs can read and administer the
             store, so use one that signs nothing else. -->
        <property name="trustStore" value="${activemq.conf}/levee-trust.p12"/>
        <property name="trustStorePassword" value="${levee.trustStorePassword}"/>

        <!-- Without the four TLS properties, only loopback addresses are accepted unless this is true.
             Anyone who can reach the port can then read and change the store. -->
        <!-- <property name="allowPlaintext" value="false"/> -->

        <!-- The address to listen on. Unless you set it, it is this node's host in peers.
             A container usually needs 0.0.0.0. -->
        <!-- <property name="replicationBindAddress" value="0.0.0.0"/> -->

        <!-- An election starts after one to three times this long without a leader.
             Keep it above the longest GC pause, and the same on all nodes. -->
        <!-- <property name="electionTimeoutMillis" value="1000"/> -->

        <!-- OpenWire clients leave a leader that has been silent for two to three times this long. -->
        <!-- <property name="clientInactivityTimeoutMillis" value="10000"/> -->

        <!-- The Raft log that is kept for nodes that are behind. A node that needs more copies the whole store. -->
        <!-- <property name="raftLogRetention" value="256mb"/> -->

        <!-- A leader steps down when its disk or its commits make no progress for this long. -->
        <!-- <property name="stallTimeoutMillis" value="10000"/> -->

        <!-- The bytes per second at which this node copies the store from another. -->
        <!-- <property name="storeCopyRate" value="64mb"/> -->

        <!-- Set this to true to let the node rejoin with an empty directory, after its disk was replaced. -->
        <!-- <property name="rejoinEmpty" value="false"/> -->

        <!-- Free disk space below which sends are refused. Give all nodes disks of the same size. -->
        <property name="diskReserve" value="1gb"/>

        <!-- Health probes and Prometheus metrics over HTTP: see levee/docs/monitor.md. Off unless you set a port
             such as 9161, which listens on loopback, or host:port. Put it after the colon, or in the environment
             variable LEVEE_MONITOR_ADDRESS. -->
        <property name="monitorAddress" value="${LEVEE_MONITOR_ADDRESS:}"/>

        <!-- An archive of the commits, in a directory that all nodes share: see levee/docs/archive.md. Off unless
             you put that directory after the colon, or in the environment variable LEVEE_ARCHIVE_DIRECTORY.
             To end an archive, set it to none. -->
        <property name="archiveDirectory" value="${LEVEE_ARCHIVE_DIRECTORY:}"/>
      </bean>
    </persistenceAdapter>

    <!-- Producers block at a limit, or at the diskReserve, until there is room again. To make blocked sends
         fail instead, add sendFailIfNoSpaceAfterTimeout="30000" to the inner systemUsage element. -->
    <systemUsage>
      <systemUsage>
        <memoryUsage>
          <memoryUsage percentOfJvmHeap="70"/>
        </memoryUsage>
        <storeUsage>
          <storeUsage limit="100 gb"/>
        </storeUsage>
        <tempUsage>
          <tempUsage limit="50 gb"/>
        </tempUsage>
      </systemUsage>
    </systemUsage>

    <!-- A slow non-durable subscriber keeps only its newest 1000 pending messages. -->
    <destinationPolicy>
      <policyMap>
        <policyEntries>
          <policyEntry topic=">">
            <pendingMessageLimitStrategy>
              <constantPendingMessageLimitStrategy limit="1000"/>
            </pendingMessageLimitStrategy>
          </policyEntry>
        </policyEntries>
      </policyMap>
    </destinationPolicy>

    <!-- JMX is available to local processes only; no remote connector is opened. -->
    <managementContext>
      <managementContext createConnector="false"/>
    </managementContext>

    <!-- Only the leader opens these ports. Clients use
         failover:(tcp://mq1.example.com:61616?connectionTimeout=1000&wireFormat.maxInactivityDuration=4000,tcp://mq2.example.com:61616?connectionTimeout=1000&wireFormat.maxInactivityDuration=4000,tcp://mq3.example.com:61616?connectionTimeout=1000&wireFormat.maxInactivityDuration=4000)?maxReconnectDelay=100&jms.sendTimeout=120000
         wireFormat.maxInactivityDuration in a connector's URI overrides clientInactivityTimeoutMillis.
         These connectors have no login and do not encrypt, so they accept only local clients. For others, add an authentication
         plug-in, use the ssl variants, and put 0.0.0.0 after the colon or in the environment variable LEVEE_CLIENT_HOST. -->
    <transportConnectors>
      <transportConnector name="openwire"
          uri="tcp://${LEVEE_CLIENT_HOST:127.0.0.1}:61616?maximumConnections=1000&amp;wireFormat.maxFrameSize=10485760"/>
      <!-- <transportConnector name="amqp" uri="amqp://${LEVEE_CLIENT_HOST:127.0.0.1}:5672?maximumConnections=1000&amp;wireFormat.maxFrameSize=10485760"/> -->
      <!-- <transportConnector name="stomp" uri="stomp://${LEVEE_CLIENT_HOST:127.0.0.1}:61613?maximumConnections=1000&amp;wireFormat.maxFrameSize=10485760"/> -->
      <!-- <transportConnector name="mqtt" uri="mqtt://${LEVEE_CLIENT_HOST:127.0.0.1}:1883?maximumConnections=1000&amp;wireFormat.maxFrameSize=10485760"/> -->
    </transportConnectors>

    <!-- Stops the web console with the broker, which frees its port for the restart. -->
    <shutdownHooks>
      <bean xmlns="http://www.springframework.org/schema/beans" class="org.apache.activemq.hooks.SpringContextHook"/>
    </shutdownHooks>
  </broker>

  <!-- The launcher runs the bean named "broker". Without this one, it can exit if the node loses the leadership while
       its broker is starting. Your own beans must refer to replicatedBroker. -->
  <bean id="broker" class="io.levee.activemq.LauncherBroker">
    <constructor-arg ref="replicatedBroker"/>
  </bean>

  <!-- The web console: jetty-spring.xml from ActiveMQ 6.3 on, jetty.xml before. A missing file is skipped. -->
  <import resource="classpath*:jetty-spring.xml"/>
  <import resource="classpath*:jetty.xml"/>
</beans>
