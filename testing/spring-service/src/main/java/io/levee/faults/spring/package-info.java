/** The parts of {@code scripts/spring-service}. */
package io.levee.faults.spring;
