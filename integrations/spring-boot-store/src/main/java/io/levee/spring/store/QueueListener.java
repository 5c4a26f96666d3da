package io.levee.spring.store;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a method of a singleton bean the consumer of a queue. The method returns {@code void}. Its
 * parameters are the {@linkplain PayloadConverter payload} and, optionally, a {@link JobContext}.
 *
 * <p>Each call runs in a Spring transaction that also removes the job. Any exception, checked or
 * not, rolls it back and fails the attempt. {@code @Transactional} on the method or its class is
 * optional, and sets the job's timeout, isolation and read-only flag.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface QueueListener {

  /** The queue, which is declared if it is missing. May contain property placeholders. */
  String value();

  /** How many jobs run at once in each instance. */
  int concurrency() default 1;

  /** After how many failed attempts a job is dead-lettered. */
  int attempts() default 10;

  /** The dead-letter channel. May contain property placeholders. */
  String deadLetters() default "failed";

  /**
   * The delay after each failed attempt, such as {@code "10s,1m,1h"}. The last one repeats. May
   * contain property placeholders. By default it is {@code levee.listener.backoff}.
   */
  String backoff() default "";

  /** The exceptions that dead-letter a job at once, also as the cause of another. */
  Class<? extends Throwable>[] noRetryFor() default {};

  /**
   * With {@code false} the method runs outside a transaction and holds no connection, which suits
   * mail and HTTP. The job is removed after it returns, so it runs at least once.
   */
  boolean transactional() default true;
}
