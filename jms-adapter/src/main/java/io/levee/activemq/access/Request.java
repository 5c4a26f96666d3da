package io.levee.activemq.access;

/** The rest of a request's way through the broker, for a rule that acts before and after it. */
public interface Request {
  void run() throws Exception;
}
