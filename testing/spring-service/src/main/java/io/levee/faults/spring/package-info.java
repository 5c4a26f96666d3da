/** The campaign and the control of {@code scripts/spring-service}. */
package io.levee.faults.spring;
