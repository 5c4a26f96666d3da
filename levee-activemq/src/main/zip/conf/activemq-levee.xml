<?xml version="1.0" encoding="UTF-8"?>
<!--
  A complete broker configuration that stores messages in Levee. levee/docs/start.md explains how to switch to it,
  and levee/docs/reference/properties.md lists the settings. Apart from the store, the scheduler, the listening address
  and the durable subscribers' cursor, it sets what the activemq.xml of ActiveMQ 6.3 and 5.19.9 sets.

  Commented-out adapter properties show their defaults, unless their comment says otherwise. Uncomment one to change it.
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

  <broker xmlns="http://activemq.apache.org/schema/core"
          id="broker" brokerName="localhost" dataDirectory="${activemq.data}" schedulerSupport="true">

    <persistenceAdapter>
      <bean xmlns="http://www.springframework.org/schema/beans"
            class="io.levee.activemq.LeveePersistenceAdapter">

        <!-- The store's directory, on a local ext4 or XFS disk. No other program may write to it. -->
        <property name="directory" value="${activemq.data}/levee"/>

        <!-- The broker records its store in its data directory and, where it can, in conf. It then refuses to create
             a second one, as on an unmounted disk: see levee/docs/which-store.md. With false, it creates none unasked. -->
        <!-- <property name="createIfMissing" value="false"/> -->

        <!-- The previous store. Its contents are copied at the first start. Just before a client's first commit, it
             is retired by renaming, so that no broker can deliver its messages again. Nothing is deleted.
             Put your own kahaDB or mKahaDB element here, with this xmlns. -->
        <property name="copyFrom">
          <kahaDB xmlns="http://activemq.apache.org/schema/core" directory="${activemq.data}/kahadb"/>
        </property>

        <!-- Directories in or beside the previous store whose journals need no copy, with commas between them. -->
        <!-- <property name="copyFromIgnores" value=""/> -->

        <!-- Unset, the previous store is retired as described above. true retires it at once, and false never. -->
        <!-- <property name="retireCopyFrom" value="false"/> -->

        <!-- The index of a new store. Unless you set it, it is leveldb on a local Linux disk, and rocksdb on a network
             mount, macOS and Windows. If that library does not load, it is the other one.
             RocksDB is in the -rocksdb, -replication and -activemq5 zips: see levee/docs/platforms.md. -->
        <!-- <property name="index" value="leveldb"/> -->

        <!-- Free disk space below which sends are refused; consuming continues. Below half of it, all writes
             are refused. Compaction needs this room too, so do not make it small. -->
        <property name="diskReserve" value="1gb"/>

        <!-- Size limits for some destinations, so that an abandoned one cannot block all others. The matching ones
             share a limit unless you set perDestination: see levee/docs/configure.md. -->
        <!--
        <property name="storeQuotas">
          <list>
            <bean class="io.levee.activemq.StoreQuota">
              <property name="queue" value="orders.&gt;"/>
              <property name="limit" value="10gb"/>
              <property name="perDestination" value="true"/>
            </bean>
          </list>
        </property>
        -->

        <!-- Health probes and Prometheus metrics over HTTP: see levee/docs/monitor.md. Off unless you set a port
             such as 9161, which listens on loopback, or host:port. Put it after the colon, or in the environment
             variable LEVEE_MONITOR_ADDRESS. Only the largest destinations get their own series. -->
        <property name="monitorAddress" value="${LEVEE_MONITOR_ADDRESS:}"/>
        <!-- <property name="monitorMaxDestinations" value="500"/> -->

        <!-- An archive of the commits, from which an earlier moment can be restored: see levee/docs/archive.md. Off unless
             you put a directory after the colon, or in the environment variable LEVEE_ARCHIVE_DIRECTORY. It keeps a
             week, without a size limit. While it is behind, the store keeps up to the backlog for it.
             To end an archive, set the directory to none. -->
        <property name="archiveDirectory" value="${LEVEE_ARCHIVE_DIRECTORY:}"/>
        <!-- <property name="archiveRetentionMillis" value="7d"/> -->
        <!-- <property name="archiveLimit" value="0"/> -->
        <!-- <property name="archiveBacklog" value="1gb"/> -->

        <!-- The amount of commit log between two checkpoints, and LevelDB's read cache outside the heap.
             A larger buffer makes fewer files, but needs more heap and a longer recovery after a crash. -->
        <!-- <property name="writeBufferSize" value="32mb"/> -->
        <!-- <property name="blockCacheSize" value="64mb"/> -->

        <!-- Records of at least this size stay in the commit log, uncompressed. With 1mb all are compressed,
             which saves disk space for text but is slower. -->
        <!-- <property name="logValueSize" value="256"/> -->

        <!-- The largest body that is stored with its header. -->
        <!-- <property name="inlineLimit" value="4kb"/> -->

        <!-- The largest message body. A larger message is refused. -->
        <!-- <property name="maxMessageSize" value="2gb"/> -->

        <!-- The largest commit batch, from 8mb to 512mb. Only the last 2 MiB of a transaction's bodies count. -->
        <!-- <property name="maxTransactionSize" value="512mb"/> -->

        <!-- The time between two background checks of all checksums (a week; 0 turns them off), and how much
             they read per second. -->
        <!-- <property name="scrubIntervalMillis" value="7d"/> -->
        <!-- <property name="scrubRate" value="4mb"/> -->

        <!-- Skip and log unreadable messages instead of pausing their destination. They stay in the store.
             Also repair a damaged manifest or table footer at startup: see levee/docs/repair.md. -->
        <!-- <property name="skipDamagedMessages" value="false"/> -->

        <!-- If a broker with another name wrote the store: adopt it with a warning, or refuse to start. -->
        <!-- <property name="otherBroker" value="adopt"/> -->

        <!-- Dispatch a queue message while it is being stored, and skip the write if it is acknowledged first.
             The producer gets its reply once the message is stored or consumed. With an archive, no write is skipped. -->
        <!-- <property name="concurrentStoreAndDispatchQueues" value="true"/> -->

        <!-- Search a queue's backlog for consumers whose selectors or message groups get nothing from its page. -->
        <!-- <property name="queueLookahead" value="true"/> -->

        <!-- Report the backlog of each durable subscription to code in the broker. -->
        <!-- <property name="enableSubscriptionStatistics" value="true"/> -->

        <!-- What to do with in-doubt XA branches at startup: keep them for their transaction manager, or commit
             or rollback all of them. It applies at every start, so set it back to keep after one. -->
        <!-- <property name="inDoubtAtStart" value="keep"/> -->

        <!-- Dead-letter a message that has killed its consumer this often; -1 for never. -->
        <!-- <property name="maxCrashes" value="7"/> -->

        <!-- Refuse a plain send that may have escaped from any slow XA branch of its connection. This also
             refuses some valid sends: see levee/docs/xa.md. -->
        <!-- <property name="strictXaSends" value="false"/> -->

        <!-- Let JMX clients write backups and complete XA branches. The web console offers JMX over HTTP. -->
        <!-- <property name="allowJmxAdmin" value="false"/> -->

        <!-- Lock the directory. A second broker waits for the lock, and takes over when the first one stops. -->
        <!-- <property name="useLock" value="true"/> -->

        <!-- Milliseconds between checks that the broker still holds the lock; 0 turns them off. A broker that has
             lost the lock stops. With stopOnError, it also stops if the check itself fails. -->
        <!-- <property name="lockKeepAlivePeriod" value="2000"/> -->
        <!-- <property name="stopOnError" value="false"/> -->

        <!-- Milliseconds between a standby broker's attempts to take the lock. Keep this after "directory". -->
        <!--
        <property name="locker">
          <bean class="io.levee.activemq.LeveeFileLocker">
            <property name="lockAcquireSleepInterval" value="1000"/>
          </bean>
        </property>
        -->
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

    <!-- Logs topics so that consumers can replay them. The limits apply to each topic.
         See levee/docs/broker-log-topics.md for retention by age and compaction by key. -->
    <!--
    <plugins>
      <bean xmlns="http://www.springframework.org/schema/beans" class="io.levee.activemq.TopicLogPlugin">
        <property name="policies">
          <list>
            <bean class="io.levee.activemq.TopicLogPolicy">
              <property name="topic" value="news.&gt;"/>
              <property name="retainBytes" value="10gb"/>
              <property name="retainMessages" value="1000000"/>
            </bean>
          </list>
        </property>
      </bean>
    </plugins>
    -->

    <!-- JMX is available to local processes only; no remote connector is opened. -->
    <managementContext>
      <managementContext createConnector="false"/>
    </managementContext>

    <!-- These connectors have no login and do not encrypt, so they accept only local clients. For others, add an authentication
         plug-in, use the ssl variants, and put 0.0.0.0 after the colon or in the environment variable LEVEE_CLIENT_HOST.
         With a standby, wireFormat.maxInactivityDuration=5000 in the URI makes clients leave a silent host after 10 to 15 s
         instead of 60 to 90 s. The broker then also drops a client that pauses for that long. -->
    <transportConnectors>
      <transportConnector name="openwire"
          uri="tcp://${LEVEE_CLIENT_HOST:127.0.0.1}:61616?maximumConnections=1000&amp;wireFormat.maxFrameSize=10485760"/>
      <!-- <transportConnector name="amqp" uri="amqp://${LEVEE_CLIENT_HOST:127.0.0.1}:5672?maximumConnections=1000&amp;wireFormat.maxFrameSize=10485760"/> -->
      <!-- <transportConnector name="stomp" uri="stomp://${LEVEE_CLIENT_HOST:127.0.0.1}:61613?maximumConnections=1000&amp;wireFormat.maxFrameSize=10485760"/> -->
      <!-- <transportConnector name="mqtt" uri="mqtt://${LEVEE_CLIENT_HOST:127.0.0.1}:1883?maximumConnections=1000&amp;wireFormat.maxFrameSize=10485760"/> -->
    </transportConnectors>

    <!-- Stops the web console with the broker. -->
    <shutdownHooks>
      <bean xmlns="http://www.springframework.org/schema/beans" class="org.apache.activemq.hooks.SpringContextHook"/>
    </shutdownHooks>
  </broker>

  <!-- The web console: jetty-spring.xml from ActiveMQ 6.3 on, jetty.xml before. A missing file is skipped. -->
  <import resource="classpath*:jetty-spring.xml"/>
  <import resource="classpath*:jetty.xml"/>
</beans>
