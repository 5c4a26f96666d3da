package io.levee.matrix;

import io.levee.spring.store.QueueListener;
import io.levee.spring.store.QueueTemplate;
import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

/** Has only the starter. Its job is due after {@code main} has returned. */
@SpringBootApplication
public class WorkerApplication {
  public static void main(String[] args) {
    ApplicationContext context = SpringApplication.run(WorkerApplication.class, args);
    QueueTemplate queues = context.getBean(QueueTemplate.class);
    context.getBean(WorkerApplication.class).rollBack(queues);
    queues.enqueueAfter("jobs", "committed", Duration.ofSeconds(2));
  }

  @Transactional
  public void rollBack(QueueTemplate queues) {
    queues.enqueue("jobs", "rolled back");
    TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
  }

  @QueueListener("jobs")
  public void receive(String job) {
    System.out.println("Received " + job);
  }
}
