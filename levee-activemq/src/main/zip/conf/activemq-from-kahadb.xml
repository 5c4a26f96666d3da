<?xml version="1.0" encoding="UTF-8"?>
<!--
  A temporary second broker. It opens a KahaDB directory and forwards every queue to a Levee broker that is already
  in use. See "Move queues into a store that is in use" in levee/docs/migration-cases.md.
-->
<beans xmlns="http://www.springframework.org/schema/beans"
       xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
       xsi:schemaLocation="
         http://www.springframework.org/schema/beans http://www.springframework.org/schema/beans/spring-beans.xsd
         http://activemq.apache.org/schema/core http://activemq.apache.org/schema/core/activemq-core.xsd">

  <bean class="org.springframework.context.support.PropertySourcesPlaceholderConfigurer"/>

  <!-- It has no transport connector, so no client can connect to it. -->
  <broker xmlns="http://activemq.apache.org/schema/core"
          brokerName="from-kahadb" dataDirectory="${activemq.data}">

    <persistenceAdapter>
      <!-- The KahaDB directory from your previous configuration. -->
      <kahaDB directory="${activemq.base}/data/kahadb"/>
    </persistenceAdapter>

    <managementContext>
      <managementContext createConnector="false"/>
    </managementContext>

    <networkConnectors>
      <!-- The address of the Levee broker. Add userName and password if it requires them.
           messageTTL="-1" forwards a message however many brokers it has already passed. -->
      <networkConnector name="to-levee" uri="static:(tcp://127.0.0.1:61616)" staticBridge="true" messageTTL="-1">
        <staticallyIncludedDestinations>
          <queue physicalName=">"/>
        </staticallyIncludedDestinations>
      </networkConnector>
    </networkConnectors>
  </broker>
</beans>
