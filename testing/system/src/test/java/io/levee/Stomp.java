package io.levee;

import io.levee.system.LoginBrokerService;
import java.net.InetAddress;
import java.net.Socket;
import org.apache.activemq.transport.stomp.StompConnection;

/** A STOMP client on loopback that has logged in. */
public final class Stomp extends StompConnection implements AutoCloseable {

  public Stomp(int port) throws Exception {
    open(new Socket(InetAddress.getLoopbackAddress(), port));
    connect(LoginBrokerService.USER, LoginBrokerService.PASSWORD);
  }
}
