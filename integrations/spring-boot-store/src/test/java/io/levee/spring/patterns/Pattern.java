package io.levee.spring.patterns;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a method that is run without the starter and with it, as a request and as a job. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface Pattern {

  /** For rows that depend on the database, the transaction manager or the pool's auto-commit. */
  int VARIES = -1;

  /** A job is also interrupted at its time-out, which a request is not. */
  String TIMED_OUT = "TimeoutException";

  /** The rows that plain Spring commits. This catches a pattern that is broken on both sides. */
  int[] commits();

  /** The method of {@link Transactions} that calls the pattern, which is also its queue. */
  String in() default "required";

  /**
   * If set, a job rolls back whatever a request does, and its dead letter matches this expression.
   */
  String failsAJobWith() default "";

  /** Limits {@link #failsAJobWith} to the databases whose URL contains this. */
  String on() default "";

  /** Whether a job is done although a request throws, because that happens after the commit. */
  boolean completesAJob() default false;
}
