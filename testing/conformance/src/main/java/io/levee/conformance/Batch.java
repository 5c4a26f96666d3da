package io.levee.conformance;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs classes side by side. */
final class Batch {

  /** Hears of a class as soon as it ended. */
  interface Listener {
    void ended(ListedClass test, Store store, ClassResult result);
  }

  private final ClassRunner runner;
  private final int jobs;

  Batch(ClassRunner runner, int jobs) {
    this.runner = runner;
    this.jobs = jobs;
  }

  void run(List<ListedClass> tests, List<Store> stores, Listener listener)
      throws IOException, InterruptedException {
    ExecutorService processes = Executors.newFixedThreadPool(jobs);
    try {
      List<Future<Void>> running = new ArrayList<>();
      for (ListedClass test : tests) {
        for (Store store : stores) {
          running.add(processes.submit(run(test, store, listener)));
        }
      }
      for (Future<Void> one : running) {
        one.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("Could not run a test class", e.getCause());
    } finally {
      processes.shutdownNow();
    }
  }

  private Callable<Void> run(ListedClass test, Store store, Listener listener) {
    return () -> {
      listener.ended(test, store, runner.run(test, store));
      return null;
    };
  }
}
