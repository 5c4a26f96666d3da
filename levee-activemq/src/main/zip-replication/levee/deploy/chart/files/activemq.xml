<?xml version="1.0" encoding="UTF-8"?>
<!--
  conf/activemq-replicated.xml, which explains the settings, with the values that the chart puts in the environment.
  It has no web console.
-->
<beans xmlns="http://www.springframework.org/schema/beans"
       xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
       xsi:schemaLocation="
         http://www.springframework.org/schema/beans http://www.springframework.org/schema/beans/spring-beans.xsd
         http://activemq.apache.org/schema/core http://activemq.apache.org/schema/core/activemq-core.xsd">

  <import resource="classpath*:META-INF/levee-property-check.xml"/>

  <bean class="org.springframework.context.support.PropertySourcesPlaceholderConfigurer"/>

  <broker xmlns="http://activemq.apache.org/schema/core"
          id="replicatedBroker" brokerName="${LEVEE_BROKER_NAME}" dataDirectory="${activemq.data}" schedulerSupport="true" start="false">

    <persistenceAdapter>
      <bean xmlns="http://www.springframework.org/schema/beans" class="io.levee.activemq.LeveePersistenceAdapter">
        <property name="directory" value="${activemq.data}/levee"/>
        <!-- <property name="createIfMissing" value="false"/> -->
        <property name="diskReserve" value="1gb"/>
        <property name="monitorAddress" value="0.0.0.0:9161"/>
        <property name="archiveDirectory" value="${LEVEE_ARCHIVE_DIRECTORY:}"/>
        <property name="archiveRetentionMillis" value="${LEVEE_ARCHIVE_RETENTION_MILLIS:604800000}"/>
        <property name="archiveLimit" value="${LEVEE_ARCHIVE_LIMIT:0}"/>
        <property name="archiveBacklog" value="${LEVEE_ARCHIVE_BACKLOG:1gb}"/>
        <property name="nodeId" value="${LEVEE_NODE_ID}"/>
        <property name="peers" value="${LEVEE_PEERS}"/>
        <!-- The pod's own name may not resolve yet, or still lead to its previous address. -->
        <property name="replicationBindAddress" value="0.0.0.0"/>
        <property name="electionTimeoutMillis" value="${LEVEE_ELECTION_TIMEOUT_MILLIS}"/>
        <!-- <property name="clientInactivityTimeoutMillis" value="10000"/> -->
        <property name="rejoinEmpty" value="${LEVEE_REJOIN_EMPTY}"/>
        <property name="keyStore" value="${LEVEE_KEY_STORE}"/>
        <property name="trustStore" value="${LEVEE_TRUST_STORE}"/>
        <!-- Not placeholders, because Spring would interpret special characters in the password. -->
        <property name="keyStorePassword" value="#{systemEnvironment['LEVEE_KEY_STORE_PASSWORD']}"/>
        <property name="trustStorePassword" value="#{systemEnvironment['LEVEE_TRUST_STORE_PASSWORD']}"/>
      </bean>
    </persistenceAdapter>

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

    <managementContext>
      <managementContext createConnector="false"/>
    </managementContext>

    <!-- The chart replaces the comment in this element by the login of the secret. -->
    <plugins>
      <!-- auth.secretName -->
    </plugins>

    <!-- The chart uncomments each element below if the value that its comment names is set. -->
    <!-- clientTls.secretName: <sslContext>
      <sslContext keyStore="${LEVEE_CLIENT_KEY_STORE}" keyStoreType="pkcs12"
          keyStorePassword="##{systemEnvironment['LEVEE_CLIENT_KEY_STORE_PASSWORD']}"/>
    </sslContext> -->

    <!-- List other ports in the chart's clientPorts too.
         wireFormat.maxInactivityDuration in a connector's URI overrides clientInactivityTimeoutMillis. -->
    <transportConnectors>
      <!-- clientTls.secretName: <transportConnector name="ssl"
          uri="ssl://0.0.0.0:61617?maximumConnections=1000&amp;wireFormat.maxFrameSize=10485760"/> -->
      <!-- clientTls.allowPlaintext: <transportConnector name="openwire"
          uri="tcp://0.0.0.0:61616?maximumConnections=1000&amp;wireFormat.maxFrameSize=10485760"/> -->
    </transportConnectors>

    <shutdownHooks>
      <bean xmlns="http://www.springframework.org/schema/beans" class="org.apache.activemq.hooks.SpringContextHook"/>
    </shutdownHooks>
  </broker>

  <bean id="broker" class="io.levee.activemq.LauncherBroker">
    <constructor-arg ref="replicatedBroker"/>
  </bean>
</beans>
