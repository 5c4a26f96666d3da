/** Spring Boot auto-configuration of an embedded ActiveMQ broker on Levee. */
package io.levee.spring;
