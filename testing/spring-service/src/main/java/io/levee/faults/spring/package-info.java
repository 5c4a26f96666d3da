/** The campaigns {@code spring-service} and {@code spring-backlog}. */
package io.levee.faults.spring;
