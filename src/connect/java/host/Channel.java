package odradek.connect;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.connect.errors.ConnectException;

/** The connection to the worker. Either side calls the other. jvm.ts describes the frames. */
final class Channel {
  private static final int CALL = 0;
  private static final int RESULT = 1;
  private static final int ERROR = 2;

  /** A call from the worker. The body holds the records, if the method takes any. */
  record Call(int id, int target, String method, Map<String, Object> args, ByteBuffer body) {
    <T> T arg(String name) {
      return Json.cast(args.get(name));
    }

    String text(String name) {
      return arg(name);
    }

    Map<String, String> config() {
      return arg("config");
    }

    IllegalArgumentException unknown() {
      return new IllegalArgumentException("unknown call " + method);
    }
  }

  interface Responder {
    void write(Output out) throws Exception;
  }

  private final DataInputStream input;
  private final OutputStream output;
  private final AtomicInteger lastId = new AtomicInteger();
  private final Map<Integer, CompletableFuture<Object>> pending = new ConcurrentHashMap<>();

  Channel(int port, String token) throws IOException {
    // Unlike a SocketChannel, a Socket stays open when a thread that writes to it is interrupted.
    var socket = new Socket(java.net.Proxy.NO_PROXY);
    socket.connect(new InetSocketAddress("127.0.0.1", port));
    socket.setTcpNoDelay(true);
    input = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    output = socket.getOutputStream();
    output.write(token.getBytes(StandardCharsets.UTF_8));
  }

  /** Reads frames up to the next call, and passes the responses among them to the threads that wait. */
  Call nextCall() throws IOException {
    while (true) {
      byte[] frame = new byte[input.readInt()];
      input.readFully(frame);
      var body = ByteBuffer.wrap(frame);
      var in = new Input(body, null);
      int kind = body.get();
      int id = body.getInt();
      if (kind == CALL) return new Call(id, body.getInt(), in.text(), Json.parse(in.text()), body);
      Object value = Json.parse(in.text());
      if (kind == RESULT) pending.remove(id).complete(value);
      else pending.remove(id).completeExceptionally(new ConnectException((String) value));
    }
  }

  /** Responds with what the responder writes, or with what it throws. */
  void respond(Call call, Output.History history, Responder responder) {
    Output out = frame(RESULT, call.id(), history);
    try {
      responder.write(out);
    } catch (Throwable error) {
      out = frame(ERROR, call.id(), null);
      out.json(Errors.describe(error));
    }
    send(out);
  }

  /** Calls the worker without waiting. */
  void tell(int target, String method, Object argument) {
    call(0, target, method, argument);
  }

  <T> T ask(int target, String method, Object argument) {
    int id = lastId.updateAndGet(last -> last % Integer.MAX_VALUE + 1);
    var response = new CompletableFuture<Object>();
    pending.put(id, response);
    call(id, target, method, argument);
    try {
      return Json.cast(response.get());
    } catch (ExecutionException error) {
      throw new ConnectException(error.getCause().getMessage());
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      throw new ConnectException("Interrupted while waiting for the worker", error);
    }
  }

  private void call(int id, int target, String method, Object argument) {
    Output out = frame(CALL, id, null);
    out.int32(target);
    out.text(method);
    out.json(argument);
    send(out);
  }

  private static Output frame(int kind, int id, Output.History history) {
    var out = new Output(history);
    out.int8(kind);
    out.int32(id);
    return out;
  }

  private synchronized void send(Output out) {
    try {
      out.writeFrame(output);
    } catch (IOException workerHasEnded) {
      // The main thread notices it too, and ends the JVM.
    }
  }
}
