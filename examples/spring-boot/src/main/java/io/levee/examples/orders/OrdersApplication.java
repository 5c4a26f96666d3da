package io.levee.examples.orders;

import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Sends each command-line argument as an order, and consumes orders until it is stopped. */
@SpringBootApplication
public class OrdersApplication {

  public static void main(String[] args) {
    SpringApplication.run(OrdersApplication.class, args);
  }

  @Bean
  static CommandLineRunner placeArguments(OrderDesk desk) {
    return arguments -> {
      for (String argument : arguments) {
        if (!argument.startsWith("--")) { // skip Spring options
          desk.place(argument);
        }
      }
    };
  }
}
