// The only place that includes libcurl. It is loaded when it is used: linked, its thirty libraries
// would cost every fencing over SNMP more than the fencing itself.
#include <twinsite/base/handle.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/http/client.hpp>

#include <curl/curl.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace twinsite::http {

namespace {

constexpr std::size_t largest_answer = 1024UL * 1024UL;

/// The functions of libcurl that are used, with its own types.
struct Curl {
    decltype(&::curl_easy_init) init = nullptr;
    decltype(&::curl_easy_setopt) setopt = nullptr;
    decltype(&::curl_easy_perform) perform = nullptr;
    decltype(&::curl_easy_getinfo) getinfo = nullptr;
    decltype(&::curl_easy_cleanup) cleanup = nullptr;
    decltype(&::curl_easy_strerror) strerror = nullptr;
    decltype(&::curl_slist_append) append = nullptr;
    decltype(&::curl_slist_free_all) free_all = nullptr;

    static Result<Curl> load() {
        Curl curl;
        OpenedLibrary library({"libcurl.so.4"});
        library.find(curl.init, "curl_easy_init")
            .find(curl.setopt, "curl_easy_setopt")
            .find(curl.perform, "curl_easy_perform")
            .find(curl.getinfo, "curl_easy_getinfo")
            .find(curl.cleanup, "curl_easy_cleanup")
            .find(curl.strerror, "curl_easy_strerror")
            .find(curl.append, "curl_slist_append")
            .find(curl.free_all, "curl_slist_free_all");
        if (!library.installed()) {
            return fail(ErrorKind::not_installed,
                        "HTTP needs libcurl: install the package libcurl4");
        }
        if (!library.complete()) {
            return fail(ErrorKind::not_installed, "libcurl.so.4 lacks required functions");
        }
        return curl;
    }
};

struct Answer {
    std::string text;
    bool too_long = false;
};

std::size_t collect(char* data, std::size_t size, std::size_t count, void* into) {
    auto& answer = *static_cast<Answer*>(into);
    if (answer.text.size() + size * count > largest_answer) {
        answer.too_long = true;
        return 0;
    }
    answer.text.append(data, size * count);
    return size * count;
}

class CurlClient final : public Client {
public:
    CurlClient(const Curl& curl, Target target, Clock& clock)
        : curl_(curl)
        , target_(std::move(target))
        , clock_(clock)
        , handle_(curl_.init()) {}
    CurlClient(const CurlClient&) = delete;
    CurlClient& operator=(const CurlClient&) = delete;
    CurlClient(CurlClient&&) = delete;
    CurlClient& operator=(CurlClient&&) = delete;
    ~CurlClient() override { curl_.cleanup(handle_); }

    Result<std::string> send(const Request& request, const Deadline& deadline) override {
        const Milliseconds left = std::min(deadline.left(clock_), target_.timeout);
        if (left <= Milliseconds::zero()) {
            return fail(ErrorKind::unreachable,
                        fmt::format("no response from {}", target_.address));
        }
        const std::string url = fmt::format("{}{}", base(), request.path);
        curl_slist* headers = curl_.append(nullptr, "Content-Type: application/json");
        headers = curl_.append(headers, "Expect:");
        const ScopeExit release([&] { curl_.free_all(headers); });
        Answer answer;
        describe(request, url, headers, answer, left);
        const CURLcode code = curl_.perform(handle_);
        if (answer.too_long) {
            return fail(ErrorKind::protocol,
                        fmt::format("the response from {} is larger than 1 MiB", target_.address));
        }
        if (code != CURLE_OK) {
            if (target_.tls && was_cut_off(code) && !refuses_our_certificate()) {
                look_for_refusal(request, url, headers, deadline);
            }
            return fail(transport_error(code));
        }
        long status = 0;
        curl_.getinfo(handle_, CURLINFO_RESPONSE_CODE, &status);
        if (status < 200 || status > 299) {
            return fail(http_error(status, request, answer.text));
        }
        return std::move(answer.text);
    }

private:
    [[nodiscard]] std::string base() const {
        const bool v6 = target_.address.find(':') != std::string::npos;
        return fmt::format("{}://{}{}{}{}", target_.tls ? "https" : "http", v6 ? "[" : "",
                           target_.address, v6 ? "]" : "",
                           target_.port == 0 ? "" : fmt::format(":{}", target_.port));
    }

    void describe(const Request& request, const std::string& url, curl_slist* headers,
                  Answer& answer, Milliseconds timeout) {
        const auto set = [&](CURLoption option, auto value) {
            curl_.setopt(handle_, option, value);
        };
        set(CURLOPT_URL, url.c_str());
        set(CURLOPT_PROTOCOLS_STR, target_.tls ? "https" : "http");
        set(CURLOPT_FOLLOWLOCATION, 0L);
        set(CURLOPT_PROXY, ""); // never through a proxy of the environment
        set(CURLOPT_NOSIGNAL, 1L);
        // HTTP/2 keeps its connection after a timeout, and TCP's backoff then outlasts the outage.
        set(CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
        details_.front() = '\0';
        set(CURLOPT_ERRORBUFFER, details_.data());
        set(CURLOPT_TIMEOUT_MS, static_cast<long>(timeout.count()));
        set(CURLOPT_SSL_VERIFYPEER, target_.verify ? 1L : 0L);
        set(CURLOPT_SSL_VERIFYHOST, target_.verify ? 2L : 0L);
        if (!target_.ca_file.empty()) {
            set(CURLOPT_CAINFO, target_.ca_file.c_str());
        }
        if (!target_.certificate_file.empty()) {
            set(CURLOPT_SSLCERT, target_.certificate_file.c_str());
            set(CURLOPT_SSLKEY, target_.key_file.c_str());
        }
        set(CURLOPT_IPRESOLVE, static_cast<long>(target_.family == 4   ? CURL_IPRESOLVE_V4
                                                 : target_.family == 6 ? CURL_IPRESOLVE_V6
                                                                       : CURL_IPRESOLVE_WHATEVER));
        if (!target_.user.empty()) {
            set(CURLOPT_HTTPAUTH, static_cast<long>(CURLAUTH_BASIC | CURLAUTH_DIGEST));
            set(CURLOPT_USERNAME, target_.user.c_str());
            set(CURLOPT_PASSWORD, target_.password.c_str());
        }
        set(CURLOPT_HTTPHEADER, headers);
        if (request.body.empty()) {
            set(CURLOPT_HTTPGET, 1L);
        } else {
            set(CURLOPT_POSTFIELDSIZE, static_cast<long>(request.body.size()));
            set(CURLOPT_COPYPOSTFIELDS, request.body.c_str());
        }
        set(CURLOPT_CUSTOMREQUEST, request.method.c_str());
        set(CURLOPT_WRITEFUNCTION, &collect);
        set(CURLOPT_WRITEDATA, &answer);
    }

    static bool was_cut_off(CURLcode code) {
        return code == CURLE_GOT_NOTHING || code == CURLE_SEND_ERROR || code == CURLE_RECV_ERROR ||
               code == CURLE_HTTP2 || code == CURLE_HTTP2_STREAM;
    }

    /// With TLS 1.3 our certificate is judged after the handshake: by the time that we could read
    /// why, the connection may be gone. 1.2 judges within. Connects, and sends no request.
    void look_for_refusal(const Request& request, const std::string& url, curl_slist* headers,
                          const Deadline& deadline) {
        const Milliseconds left = std::min(deadline.left(clock_), target_.timeout);
        if (left <= Milliseconds::zero()) {
            return;
        }
        Answer none;
        CURL* const usual = std::exchange(handle_, curl_.init());
        describe(request, url, headers, none, left);
        curl_.setopt(handle_, CURLOPT_CONNECT_ONLY, 1L);
        curl_.setopt(handle_, CURLOPT_SSLVERSION, static_cast<long>(CURL_SSLVERSION_MAX_TLSv1_2));
        curl_.perform(handle_);
        curl_.cleanup(std::exchange(handle_, usual));
    }

    /// With TLS 1.3 the device looks at our certificate when we believe to be connected already.
    [[nodiscard]] bool refuses_our_certificate() const {
        const std::string_view details = details_.data();
        return details.find("alert") != std::string_view::npos &&
               (details.find("certificate") != std::string_view::npos ||
                details.find("unknown ca") != std::string_view::npos);
    }

    [[nodiscard]] Error transport_error(CURLcode code) const {
        const std::string text = fmt::format("{}: {}", target_.address, curl_.strerror(code));
        if (refuses_our_certificate()) {
            return {ErrorKind::permission,
                    fmt::format("{} requires a client certificate, {}", target_.address,
                                target_.certificate_file.empty()
                                    ? "but none is configured"
                                    : "but does not accept " + target_.certificate_file)};
        }
        switch (code) {
        case CURLE_PEER_FAILED_VERIFICATION:
        case CURLE_SSL_CACERT_BADFILE:
        case CURLE_SSL_ISSUER_ERROR:
            return {ErrorKind::permission, text + target_.untrusted_advice};
        case CURLE_SSL_CERTPROBLEM:
            return {ErrorKind::permission,
                    fmt::format("{} and {} are not a usable certificate and key",
                                target_.certificate_file, target_.key_file)};
        case CURLE_SSL_CONNECT_ERROR:
            return {ErrorKind::protocol, text + target_.no_tls_advice};
        case CURLE_URL_MALFORMAT:
        case CURLE_COULDNT_RESOLVE_HOST:
            return {ErrorKind::invalid_config, text};
        case CURLE_COULDNT_CONNECT:
        case CURLE_OPERATION_TIMEDOUT:
        case CURLE_GOT_NOTHING:
        case CURLE_SEND_ERROR:
        case CURLE_RECV_ERROR:
            return {ErrorKind::unreachable, fmt::format("no response from {}", target_.address)};
        default:
            return {ErrorKind::protocol, text};
        }
    }

    [[nodiscard]] Error http_error(long status, const Request& request,
                                   const std::string& body) const {
        const std::string said = target_.refusal == nullptr ? "" : target_.refusal(body);
        const std::string text =
            fmt::format("{} returned {} for {} {}{}{}", target_.address, status, request.method,
                        printable(request.path), said.empty() ? "" : ": ", printable(said));
        if (status == 401 || status == 403) {
            return {ErrorKind::permission, text + ": the user or password was rejected"};
        }
        if (status == 404) {
            return {ErrorKind::not_found, text};
        }
        const bool refused = status >= 400 && status < 500 && status != 429; // else perhaps later
        return {refused ? ErrorKind::conflict : ErrorKind::protocol, text};
    }

    Curl curl_;
    Target target_;
    Clock& clock_;
    CURL* handle_;
    std::array<char, CURL_ERROR_SIZE> details_{};
};

bool is_address(std::string_view text) {
    return !text.empty() && text.size() < 256 &&
           text.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                                  "0123456789.:-_%") == std::string_view::npos;
}

} // namespace

Result<std::unique_ptr<Client>> open(const Target& target, Clock& clock) {
    if (!is_address(target.address)) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("\"{}\" is not a valid address", printable(target.address)));
    }
    const auto curl = TRY(Curl::load());
    return std::make_unique<CurlClient>(curl, target, clock);
}

} // namespace twinsite::http
