<?xml version="1.0" encoding="UTF-8"?>
<!--
  A broker that keeps its messages in Levee. It works as it is. levee/INSTALL.md says how to switch to it.

  A line that is commented out shows the default: take it out of its comment to change it.
-->
<beans xmlns="http://www.springframework.org/schema/beans"
       xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
       xsi:schemaLocation="
         http://www.springframework.org/schema/beans http://www.springframework.org/schema/beans/spring-beans.xsd
         http://activemq.apache.org/schema/core http://activemq.apache.org/schema/core/activemq-core.xsd">

  <!-- Lets ${activemq.data} and other system properties stand below, and what credentials.properties names. -->
  <bean class="org.springframework.context.support.PropertySourcesPlaceholderConfigurer">
    <property name="location" value="file:${activemq.conf}/credentials.properties"/>
    <property name="ignoreResourceNotFound" value="true"/>
  </bean>

  <broker xmlns="http://activemq.apache.org/schema/core"
          id="broker" brokerName="localhost" dataDirectory="${activemq.data}">

    <persistenceAdapter>
      <bean xmlns="http://www.springframework.org/schema/beans"
            class="io.levee.activemq.LeveePersistenceAdapter">

        <!-- Where the messages lie. A local disk with ext4 or XFS; nothing else may write there. -->
        <property name="directory" value="${activemq.data}/levee"/>

        <!-- The store that the broker had before. At the first start all that it has is copied, and it stays as it
             is. Put your own element kahaDB or mKahaDB here, and keep the xmlns on it. -->
        <property name="copyFrom">
          <kahaDB xmlns="http://activemq.apache.org/schema/core" directory="${activemq.data}/kahadb"/>
        </property>

        <!-- Disk space that stays free. At it sends are refused, and messages can still be consumed; at half
             of it nothing is written any more. Clearing up needs room too, so do not make it small. -->
        <property name="diskReserve" value="1gb"/>

        <!-- The commit log between two checkpoints, and the index's cache outside the Java heap. A larger
             buffer takes more heap, makes fewer and larger files, and a longer start after a kill. -->
        <!-- <property name="writeBufferSize" value="32mb"/> -->
        <!-- <property name="blockCacheSize" value="64mb"/> -->

        <!-- Records from this size on stay in the commit log, uncompressed. With 1mb all are compressed,
             which takes less disk for text and is slower. -->
        <!-- <property name="logValueSize" value="256"/> -->

        <!-- The largest body that is stored together with its header. -->
        <!-- <property name="inlineLimit" value="4kb"/> -->

        <!-- The largest content of a message; a larger one is refused to its sender. -->
        <!-- <property name="maxMessageSize" value="2gb"/> -->

        <!-- The largest batch that commits a transaction, 8mb to 512mb. Only the last 2 MiB of bodies count. -->
        <!-- <property name="maxTransactionSize" value="512mb"/> -->

        <!-- Passes over stored messages that cannot be read, instead of stopping. They stay, and are logged. -->
        <!-- <property name="skipDamagedMessages" value="false"/> -->

        <!-- A store that a broker of another name has written: adopt it with a warning, or refuse to start. -->
        <!-- <property name="otherBroker" value="adopt"/> -->

        <!-- Consumers of a queue may have a message before it is stored, and one that they acknowledge at once is
             not written. Its producer is answered when it is safe in either case. -->
        <!-- <property name="concurrentStoreAndDispatchQueues" value="true"/> -->

        <!-- The store of a topic tells programs in the broker what each durable subscription waits for. -->
        <!-- <property name="enableSubscriptionStatistics" value="true"/> -->

        <!-- What becomes of prepared branches of distributed (XA) transactions when the broker starts: keep them
             for their transaction manager, or commit or rollback all of them, on your word. It is done at every start:
             take it out again after one. -->
        <!-- <property name="inDoubtAtStart" value="keep"/> -->

        <!-- A second broker on the same directory waits for the lock, and takes over when the first is gone. -->
        <!-- <property name="useLock" value="true"/> -->

        <!-- How often the broker checks that it still has the lock, in milliseconds; 0 for never. One that was
             paused and has lost it stops. With stopOnError it also stops when the check itself fails. -->
        <!-- <property name="lockKeepAlivePeriod" value="2000"/> -->
        <!-- <property name="stopOnError" value="false"/> -->

        <!-- How often a waiting broker asks for the lock, in milliseconds. Keep it below "directory". -->
        <!--
        <property name="locker">
          <bean class="org.apache.activemq.store.SharedFileLocker">
            <property name="lockAcquireSleepInterval" value="1000"/>
          </bean>
        </property>
        -->
      </bean>
    </persistenceAdapter>

    <!-- Producers wait when a limit is reached, and go on when there is room again. Percentages are of the whole
         disk that holds the data. At the diskReserve they wait as well.
         To have producers fail instead of waiting, add sendFailIfNoSpaceAfterTimeout="30000" to the inner
         systemUsage. -->
    <systemUsage>
      <systemUsage>
        <memoryUsage>
          <memoryUsage percentOfJvmHeap="70"/>
        </memoryUsage>
        <storeUsage>
          <storeUsage percentLimit="80"/>
        </storeUsage>
        <tempUsage>
          <tempUsage percentLimit="10"/>
        </tempUsage>
      </systemUsage>
    </systemUsage>

    <!-- A subscriber of a topic that is slow and not durable loses its oldest messages behind the newest 1000.
         An entry without maxProducersToAudit recognizes what 64 producers have sent and not more: when the memory was
         full, consumers would get some messages twice where each is sent by a producer of its own. -->
    <destinationPolicy>
      <policyMap>
        <policyEntries>
          <policyEntry topic=">" maxProducersToAudit="1024">
            <pendingMessageLimitStrategy>
              <constantPendingMessageLimitStrategy limit="1000"/>
            </pendingMessageLimitStrategy>
          </policyEntry>
        </policyEntries>
      </policyMap>
    </destinationPolicy>

    <!-- Keeps what topics are sent, for consumers that ask for it. levee/OPERATIONS.md says how they do. The limits
         are those of each topic; "retainMillis" is a third one. With "compactBy", the name of a property, a topic keeps
         the newest message of each of its values only. -->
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

    <!-- JMX is there for programs on this machine; no port is opened for it. -->
    <managementContext>
      <managementContext createConnector="false"/>
    </managementContext>

    <!-- Who may connect, and how. 0.0.0.0 is every network of this machine, and these connectors do not encrypt:
         use their ssl variants, and your plugins for authentication, where others can reach the broker. -->
    <transportConnectors>
      <transportConnector name="openwire"
          uri="tcp://0.0.0.0:61616?maximumConnections=1000&amp;wireFormat.maxFrameSize=104857600"/>
      <!-- <transportConnector name="amqp" uri="amqp://0.0.0.0:5672?maximumConnections=1000"/> -->
      <!-- <transportConnector name="stomp" uri="stomp://0.0.0.0:61613?maximumConnections=1000"/> -->
      <!-- <transportConnector name="mqtt" uri="mqtt://0.0.0.0:1883?maximumConnections=1000"/> -->
    </transportConnectors>

    <!-- Ends the web console together with the broker. -->
    <shutdownHooks>
      <bean xmlns="http://www.springframework.org/schema/beans" class="org.apache.activemq.hooks.SpringContextHook"/>
    </shutdownHooks>
  </broker>

  <!-- The web console, by the file that this version of ActiveMQ has in conf: jetty-spring.xml from 6.3 on,
       jetty.xml before. One that is not there is passed over. -->
  <import resource="classpath*:jetty-spring.xml"/>
  <import resource="classpath*:jetty.xml"/>
</beans>
