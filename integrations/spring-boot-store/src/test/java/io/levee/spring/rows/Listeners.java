package io.levee.spring.rows;

import io.levee.spring.store.JobContext;
import io.levee.spring.store.QueueListener;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.transaction.annotation.Transactional;

/** The listeners that an instance may have. Each hands its jobs to the test. */
final class Listeners {

  /** Dead-letters its job at once. */
  static final class Fatal extends RuntimeException {
    private static final long serialVersionUID = 1;

    Fatal(String message) {
      super(message);
    }
  }

  interface Handler {
    void handle(String job, JobContext context);
  }

  private Listeners() {}

  static class Base {
    @Autowired Handler handler;

    void run(String job, JobContext context) {
      handler.handle(job, context);
    }
  }

  static class Work extends Base {
    @QueueListener(value = "work", concurrency = 2, attempts = 3, noRetryFor = Fatal.class)
    void work(String job, JobContext context) {
      run(job, context);
    }
  }

  static class Other extends Base {
    @QueueListener("other")
    void other(String job, JobContext context) {
      run(job, context);
    }
  }

  static class Mail extends Base {
    @QueueListener(value = "mail", transactional = false)
    void mail(String job, JobContext context) {
      run(job, context);
    }
  }

  static class Report extends Base {
    @QueueListener("report")
    @Transactional(readOnly = true)
    void report(String job, JobContext context) {
      run(job, context);
    }
  }
}
