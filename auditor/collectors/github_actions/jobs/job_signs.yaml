# Inputs of actions whose text does not name a target.
text_inputs: [body, channelid, description, envs, exclude, message, payload, remote_user, text, title, user, username]
