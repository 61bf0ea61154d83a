package io.quorate.net.http;

import io.quorate.platform.threads.ConnectionGuard;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * What the handlers of a connection share.
 *
 * @param handler handles the requests
 * @param ready the exchanges that have something to send
 * @param waiting the exchanges that wait for memory
 * @param memory counts what the connection holds
 * @param guard closes the connection after a bug
 * @param peer the client's address and port
 * @param tls the TLS session, if there is one, once a request has arrived
 * @param policy what the port allows
 */
record ConnectionContext(
    HttpHandler handler,
    ReadyExchanges ready,
    WaitingExchanges waiting,
    ConnectionMemory memory,
    ConnectionGuard guard,
    String peer,
    Supplier<@Nullable SSLSession> tls,
    ConnectionPolicy policy) {}
