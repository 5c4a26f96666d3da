/** A Spring Boot application with an embedded ActiveMQ broker that stores messages in Levee. */
package io.levee.examples.orders;
