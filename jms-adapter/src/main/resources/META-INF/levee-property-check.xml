<?xml version="1.0" encoding="UTF-8"?>
<!-- Configurations import this file with classpath*:, so that they also load on a release without it. -->
<beans xmlns="http://www.springframework.org/schema/beans"
       xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
       xsi:schemaLocation="http://www.springframework.org/schema/beans http://www.springframework.org/schema/beans/spring-beans.xsd">
  <bean class="io.levee.activemq.host.PropertyCheck"/>
</beans>
