package io.levee.examples.shop;

import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import java.io.EOFException;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.springframework.http.MediaType;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.transaction.CannotCreateTransactionException;

class OrderControllerTest {

  @Test
  void anOrderIsNotConfirmedIfTheDatabaseClosesTheConnection() throws Exception {
    OrderService orders =
        new OrderService(null, null) {
          @Override
          public void place(long id, long product, int quantity) {
            throw new CannotCreateTransactionException(
                "Cannot begin", new SQLException(new EOFException()));
          }
        };

    MockMvcBuilders.standaloneSetup(new OrderController(orders))
        .build()
        .perform(
            post("/orders")
                .contentType(MediaType.APPLICATION_JSON)
                .content("{\"id\": 1, \"product\": 1, \"quantity\": 3}"))
        .andExpect(status().isServiceUnavailable());
  }
}
