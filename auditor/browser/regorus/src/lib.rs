//! Regorus as a WebAssembly module. Each instance is one engine. It exchanges only text with the page.

use std::cell::RefCell;

use anyhow::{bail, Result};
use regorus::{Engine, Value};

thread_local! {
    static ENGINE: RefCell<Engine> = RefCell::new(Engine::new());
    /// The request until `call` reads it, then the response.
    static BUFFER: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// Resize the buffer for a request, and return its address.
#[no_mangle]
pub extern "C" fn reserve(size: usize) -> *mut u8 {
    BUFFER.with_borrow_mut(|buffer| {
        *buffer = vec![0; size];
        buffer.as_mut_ptr()
    })
}

#[no_mangle]
pub extern "C" fn response_address() -> *const u8 {
    BUFFER.with_borrow(|buffer| buffer.as_ptr())
}

#[no_mangle]
pub extern "C" fn response_size() -> usize {
    BUFFER.with_borrow(Vec::len)
}

/// Run the request in the buffer: a method, a name and a text, separated by null characters.
/// Return false if the response is an error message.
#[no_mangle]
pub extern "C" fn call() -> bool {
    let result = ENGINE.with_borrow_mut(|engine| run(engine, &BUFFER.take()));
    let succeeded = result.is_ok();
    BUFFER.set(result.unwrap_or_else(|error| format!("{error:#}")).into_bytes());
    succeeded
}

fn run(engine: &mut Engine, request: &[u8]) -> Result<String> {
    let parts: Vec<&str> = std::str::from_utf8(request)?.splitn(3, '\0').collect();
    let &[method, name, text] = parts.as_slice() else { bail!("incomplete request") };
    match method {
        "forbid" => {
            // The message of the embedded engine, because it becomes part of a report.
            let message = format!("extension '{name}' raises Python error: ValueError: policies cannot call {name}");
            let refuse = move |_: Vec<Value>| bail!(message.clone());
            engine.add_extension(name.to_owned(), text.parse()?, Box::new(refuse))?;
        }
        "add_policy" => drop(engine.add_policy(name.to_owned(), text.to_owned())?),
        "add_data_json" => engine.add_data_json(text)?,
        "set_input_json" => engine.set_input_json(text)?,
        "eval_query_as_json" => return Ok(serde_json::to_string(&engine.eval_query(text.to_owned(), false)?)?),
        _ => bail!("there is no method {method}"),
    }
    Ok(String::new())
}
