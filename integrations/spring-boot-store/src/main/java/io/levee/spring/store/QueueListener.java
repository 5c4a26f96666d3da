package io.levee.spring.store;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a method of a singleton bean the consumer of a queue. The method returns {@code void}, and
 * its only parameter is the {@linkplain PayloadConverter payload}.
 *
 * <p>Each call runs in a Spring transaction that also acknowledges the job. Any exception, checked
 * or not, rolls it back and fails the attempt. {@code @Transactional} on the method or its class is
 * optional, and sets the job's timeout, isolation and read-only flag.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface QueueListener {

  /** The queue, which is declared if it is missing. May contain property placeholders. */
  String value();

  /** How many jobs run at once. */
  int concurrency() default 1;

  /** After how many failed attempts a job is dead-lettered. */
  int attempts() default 10;

  /** The dead-letter channel. May contain property placeholders. */
  String deadLetters() default "failed";
}
